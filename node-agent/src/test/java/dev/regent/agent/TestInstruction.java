package dev.regent.agent;

import dev.regent.protocol.Member;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.Session;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.state.ProfileOrder;
import dev.regent.protocol.state.VoterSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Builds an Instruction. Unless a test says otherwise, it orders nothing and names no voter. */
public final class TestInstruction {
  private final Session receiver;
  private final Revision revision;
  private VoterSet voters = new VoterSet(Revision.NONE, List.of());
  private Optional<Duration> ttl = Optional.empty();
  private Desired desired = new Desired.Stand();
  private Optional<List<Member>> members = Optional.empty();
  private Optional<ServerSettings> settings = Optional.empty();
  private Optional<ProfileOrder> profile = Optional.empty();
  private Optional<WitnessOrder> witness = Optional.empty();

  public TestInstruction(Session receiver, Revision revision) {
    this.receiver = receiver;
    this.revision = revision;
  }

  public TestInstruction voters(VoterSet value) {
    voters = value;
    return this;
  }

  public TestInstruction ttl(Optional<Duration> value) {
    ttl = value;
    return this;
  }

  public TestInstruction desired(Desired value) {
    desired = value;
    return this;
  }

  public TestInstruction members(List<Member> value) {
    members = Optional.of(value);
    return this;
  }

  public TestInstruction settings(Optional<ServerSettings> value) {
    settings = value;
    return this;
  }

  public TestInstruction profile(Optional<ProfileOrder> value) {
    profile = value;
    return this;
  }

  public TestInstruction witness(WitnessOrder value) {
    witness = Optional.of(value);
    return this;
  }

  public Instruction build() {
    return new Instruction(
        receiver,
        revision,
        revision.term(),
        voters,
        ttl,
        desired,
        members,
        Optional.empty(),
        settings,
        profile,
        Optional.empty(),
        witness);
  }
}
