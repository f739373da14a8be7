package dev.regent.controller.ledger;

import dev.regent.protocol.FormationId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.VoterSet;
import dev.regent.protocol.state.WitnessChange;
import dev.regent.protocol.witness.WitnessPlan;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Builds the first ledger entry, as a pure function of the founding voters and the settings on
 * which they have agreed (L6).
 */
public final class Genesis {
  /** The revision of every genesis entry, 0.1. */
  public static final Revision REVISION = new Revision(Term.ZERO, 1);

  private Genesis() {}

  /**
   * What a new ledger begins with.
   *
   * @param witnessWal the witness that keeps WAL
   */
  public record Terms(ProtectionMode mode, Optional<WitnessPlan> witnessWal, Duration ttl) {}

  /** Builds the entry of a ledger in which no witness keeps WAL. */
  public static Entry of(
      List<Voter> vector, String settingsHash, ProtectionMode mode, Duration ttl) {
    return of(vector, settingsHash, new Terms(mode, Optional.empty(), ttl));
  }

  /** Builds the entry. Equal arguments give an equal entry, including its hash, on every voter. */
  public static Entry of(List<Voter> vector, String settingsHash, Terms terms) {
    VoterSet voters = new VoterSet(REVISION, vector);
    FormationId formation = new FormationId(hash(voters, settingsHash));
    DatabaseState initial = DatabaseState.initial(formation, voters, terms.mode(), terms.ttl());
    DatabaseState state =
        terms.witnessWal().map(plan -> WitnessChange.founded(initial, plan)).orElse(initial);
    return new Entry(
        REVISION,
        Revision.NONE,
        new LedgerEvent.Genesis(formation, voters.voters()),
        state,
        Instant.EPOCH,
        Optional.empty(),
        Optional.empty());
  }

  private static String hash(VoterSet voters, String settingsHash) {
    String text =
        voters.voters().stream()
            .map(voter -> voter.node() + "=" + voter.incarnation())
            .collect(Collectors.joining(",", "regent genesis ", " " + settingsHash));
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest, 0, 16);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }
}
