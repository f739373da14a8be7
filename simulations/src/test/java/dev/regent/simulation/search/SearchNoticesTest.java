package dev.regent.simulation.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.search.model.Bounds;
import dev.regent.simulation.search.model.DecisionFunctions;
import dev.regent.simulation.search.model.GrantSequence;
import dev.regent.simulation.search.model.LeaseBounds;
import dev.regent.simulation.search.model.LedgerBounds;
import dev.regent.simulation.search.model.Participants;
import dev.regent.simulation.search.model.VoterChange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each test breaks one rule, to show that the search finds a violation when there is one. */
@Tag("search")
class SearchNoticesTest {
  private static final long MOST = 3_000_000;

  @Test
  void findsAPromiseOfALowerTerm() {
    assertThat(found(ledger(2, 0), BrokenCores.promisingLowerTerms())).startsWith("L1");
  }

  @Test
  void findsAnEntryThatIsAcceptedBelowThePromise() {
    assertThat(found(ledger(2, 0), BrokenCores.acceptingBelowThePromise())).startsWith("L1");
  }

  @Test
  void findsAPromiseThatDoesNotOutliveACrash() {
    assertThat(found(ledger(2, 1), BrokenCores.forgettingPromisesInACrash())).startsWith("L1");
  }

  @Test
  void findsALeaderThatCommitsWithoutAMajority() {
    assertThat(found(ledger(2, 0), BrokenCores.committingWithoutAMajority())).startsWith("I4");
  }

  @Test
  void findsADecisionByHalfOfFourVoters() {
    LedgerBounds bounds = new LedgerBounds(VoterChange.LEAVES, 2, 0, 0, 0, false, MOST);

    assertThat(found(bounds, BrokenCores.committingWithHalfOfFour())).startsWith("I4");
  }

  @Test
  void theTraceIsAShortestOne() {
    SearchOutcome outcome = Search.run(ledger(2, 0), BrokenCores.promisingLowerTerms());

    assertThat(outcome.trace().orElseThrow().steps())
        .containsExactly(
            "a stands for leader",
            "a -> b Prepare[term=2, handOver=true, settings=Optional.empty]",
            "w stands for leader",
            "w -> b Prepare[term=2, handOver=true, settings=Optional.empty]");
  }

  @Test
  void findsAGrantThatIsGivenWhileItIsTaken() {
    assertThat(found(lease(GrantSequence.FAILOVER, 0, 0), BrokenCores.givingTakenSlots()))
        .startsWith("V1");
  }

  @Test
  void findsASkippedWaitAfterARestart() {
    assertThat(found(lease(GrantSequence.FAILOVER, 0, 1), BrokenCores.skippingTheBootWait()))
        .startsWith("V1");
  }

  @Test
  void findsALearnerThatIsAdmittedWithAFreeGrant() {
    assertThat(
            found(lease(GrantSequence.REPLACEMENT, 0, 0), BrokenCores.admittingWithAnEmptySlot()))
        .startsWith("V1");
  }

  @Test
  void findsAnAcknowledgmentThatCountsForALaterRound() {
    LeaseBounds bounds =
        new LeaseBounds(GrantSequence.FAILOVER, 1, 1, 2, 0, LeaseBounds.SLOWER, MOST);
    assertThat(found(bounds, BrokenCores.countingAcksOfAnyRound())).startsWith("V1");
  }

  @Test
  void findsClocksThatDifferByMoreThanRho() {
    LeaseBounds bounds = new LeaseBounds(GrantSequence.FAILOVER, 1, 1, 1, 0, 0, MOST);
    assertThat(found(bounds, DecisionFunctions.REAL)).startsWith("V1");
  }

  @ParameterizedTest
  @EnumSource(GrantSequence.class)
  void theSearchReachesAPromotion(GrantSequence plot) {
    int crashes = plot == GrantSequence.FENCED ? 1 : 0;

    assertThat(
            found(lease(plot, 0, crashes), BrokenCores.objectingToThePromotionOf(Participants.B)))
        .isEqualTo("b promotes");
  }

  private static LedgerBounds ledger(int candidacies, int crashes) {
    return new LedgerBounds(VoterChange.NONE, candidacies, 0, crashes, 0, false, MOST);
  }

  private static LeaseBounds lease(GrantSequence plot, int ticks, int crashes) {
    return new LeaseBounds(plot, 1, ticks, 1, crashes, LeaseBounds.SLOWER, MOST);
  }

  private static String found(Bounds bounds, DecisionFunctions core) {
    return Search.run(bounds, core).trace().map(SearchOutcome.Trace::violation).orElse("nothing");
  }
}
