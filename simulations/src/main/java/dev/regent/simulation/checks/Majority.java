package dev.regent.simulation.checks;

import dev.regent.protocol.Voter;
import dev.regent.protocol.state.VoterSet;
import java.util.List;
import java.util.function.Predicate;

/** Computes majorities of voters independently of the core's own code (M2). */
final class Majority {
  private Majority() {}

  static boolean of(VoterSet set, Predicate<Voter> condition) {
    return ofAll(set.voters(), condition) || ofAll(set.former().orElse(List.of()), condition);
  }

  private static boolean ofAll(List<Voter> voters, Predicate<Voter> condition) {
    return 2 * voters.stream().filter(condition).count() > voters.size();
  }
}
