package dev.regent.agent.guard.wire;

import dev.regent.agent.guard.core.RenewalStatus;
import dev.regent.agent.guard.core.renewal.RenewalGaps;
import dev.regent.agent.guard.core.renewal.RenewalPlan;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Token;
import dev.regent.protocol.Voter;
import dev.regent.protocol.permit.Permit;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.state.VoterSet;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes the plan and the status of a guard's own renewals (G4). */
final class RenewalCodec {
  private RenewalCodec() {}

  static void putPlan(DataOutputStream out, RenewalPlan plan) throws IOException {
    Fields.putToken(out, plan.token());
    Fields.putRevision(out, plan.voters().since());
    putVoters(out, plan.voters().voters());
    putVoters(out, plan.voters().former().orElse(List.of()));
    out.writeInt(plan.keepers().size());
    for (RenewalPlan.Keeper keeper : plan.keepers()) {
      putKeeper(out, keeper);
    }
    RenewalPlan.Timing timing = plan.timing();
    for (Duration time :
        List.of(timing.interval(), timing.grace(), timing.guardAfter(), timing.guardBudget())) {
      out.writeLong(time.toNanos());
    }
    out.writeBoolean(plan.open());
  }

  static RenewalPlan plan(DataInputStream in) throws IOException {
    Token token = Fields.token(in);
    VoterSet voters =
        new VoterSet(
            Fields.revision(in),
            voters(in),
            Optional.of(voters(in)).filter(former -> !former.isEmpty()),
            Optional.empty());
    List<RenewalPlan.Keeper> keepers = new ArrayList<>();
    for (int left = Fields.length(in); left > 0; left--) {
      keepers.add(keeper(in));
    }
    var timing = new RenewalPlan.Timing(duration(in), duration(in), duration(in), duration(in));
    return new RenewalPlan(token, voters, List.copyOf(keepers), timing, in.readBoolean());
  }

  static void putStatus(DataOutputStream out, Optional<RenewalStatus> known) throws IOException {
    out.writeBoolean(known.isPresent());
    if (known.isEmpty()) {
      return;
    }
    RenewalStatus status = known.get();
    CommandCodec.putArmed(out, status.armed());
    out.writeLong(status.round().nanos());
    out.writeBoolean(status.selfSufficient());
    Fields.putTexts(out, status.unanswered().stream().map(NodeId::name).toList());
    out.writeBoolean(status.gap().isPresent());
    if (status.gap().isPresent()) {
      out.writeLong(status.gap().get().endedAt().nanos());
      out.writeLong(status.gap().get().length().toNanos());
    }
  }

  static Optional<RenewalStatus> status(DataInputStream in) throws IOException {
    if (!in.readBoolean()) {
      return Optional.empty();
    }
    return Optional.of(
        new RenewalStatus(
            CommandCodec.armed(in),
            new MonotonicTime(in.readLong()),
            in.readBoolean(),
            Fields.texts(in).stream().map(NodeId::new).toList(),
            in.readBoolean()
                ? Optional.of(new RenewalGaps.Gap(new MonotonicTime(in.readLong()), duration(in)))
                : Optional.empty()));
  }

  static void putEndpoint(DataOutputStream out, Endpoint endpoint) throws IOException {
    Fields.putText(out, endpoint.host());
    out.writeInt(endpoint.port());
  }

  static Endpoint endpoint(DataInputStream in) throws IOException {
    return new Endpoint(Fields.text(in), in.readInt());
  }

  private static void putKeeper(DataOutputStream out, RenewalPlan.Keeper keeper)
      throws IOException {
    putVoter(out, keeper.voter());
    PermitKey key = keeper.permit().key();
    out.writeLong(key.id());
    out.writeLong(key.high());
    out.writeLong(key.low());
    putEndpoint(out, keeper.permit().keeper());
    out.writeLong(keeper.validFor().toNanos());
  }

  private static RenewalPlan.Keeper keeper(DataInputStream in) throws IOException {
    return new RenewalPlan.Keeper(
        voter(in),
        new Permit(new PermitKey(in.readLong(), in.readLong(), in.readLong()), endpoint(in)),
        duration(in));
  }

  private static void putVoters(DataOutputStream out, List<Voter> voters) throws IOException {
    out.writeInt(voters.size());
    for (Voter voter : voters) {
      putVoter(out, voter);
    }
  }

  private static List<Voter> voters(DataInputStream in) throws IOException {
    List<Voter> voters = new ArrayList<>();
    for (int left = Fields.length(in); left > 0; left--) {
      voters.add(voter(in));
    }
    return List.copyOf(voters);
  }

  private static void putVoter(DataOutputStream out, Voter voter) throws IOException {
    Fields.putText(out, voter.node().name());
    out.writeLong(voter.incarnation().value());
    Fields.putText(out, voter.machine());
  }

  private static Voter voter(DataInputStream in) throws IOException {
    return new Voter(new NodeId(Fields.text(in)), new Incarnation(in.readLong()), Fields.text(in));
  }

  private static Duration duration(DataInputStream in) throws IOException {
    return Duration.ofNanos(in.readLong());
  }
}
