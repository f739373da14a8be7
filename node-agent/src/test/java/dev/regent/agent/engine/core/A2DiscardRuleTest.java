package dev.regent.agent.engine.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.core.DiscardRule.ByHand;
import dev.regent.agent.engine.core.DiscardRule.Obstacle;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.wal.AcknowledgedPosition;
import dev.regent.protocol.wal.Lineage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The primary is on timeline 3, which left timeline 2 at 500, and has flushed up to 900. */
@DisplayName("A2: no commit is given up without an operator")
class A2DiscardRuleTest {
  private static final SystemId SYSTEM = new SystemId("7");
  private static final Lineage SECOND = new Lineage(new TimelineId(2), List.of());
  private static final Lineage THIRD = new Lineage(new TimelineId(3), List.of(at(2, 500)));
  private static final Set<TimelineId> NONE = Set.of();
  private static final Set<TimelineId> OWN = Set.of(THIRD.timeline());

  @Test
  void walThatWasNeverAcknowledgedMayGo() {
    assertThat(judge(own(SECOND, 700, at(2, 500)), NONE, NONE)).isEmpty();
  }

  @Test
  void acknowledgedWalStays() {
    assertThat(judge(own(SECOND, 700, at(2, 600)), NONE, NONE)).contains(lost(2, 600));
  }

  @Test
  void acknowledgedWalThatTheNodeLacksTooIsNoReasonToKeepIt() {
    assertThat(judge(own(SECOND, 500, at(2, 600)), NONE, NONE)).isEmpty();
  }

  @Test
  void walThatARestartedPrimaryHadSentStays() {
    assertThat(judge(own(SECOND, 700), OWN, NONE)).contains(lost(2, 700));
    assertThat(judge(own(SECOND, 500), OWN, NONE)).isEmpty();
  }

  @Test
  void aStandbyThatIsAheadOfThePrimaryStays() {
    assertThat(judge(own(THIRD, 901), NONE, NONE)).contains(lost(3, 901));
    assertThat(judge(own(THIRD, 900), NONE, NONE)).isEmpty();
  }

  @Test
  void anAcceptedLossCoversOnlyEarlierTimelines() {
    DiscardRule.Own own = own(SECOND, 700, at(2, 600));

    assertThat(judge(own, NONE, OWN)).isEmpty();
    assertThat(judge(own, NONE, Set.of(SECOND.timeline()))).contains(lost(2, 600));
  }

  @Test
  void commitsOfAPromotionByHandStayEvenUnderThePrimarysNumber() {
    assertThat(judge(byHand(at(2, 400), ByHand.WITH_COMMITS), NONE, OWN))
        .contains(new Obstacle.CommitsByHand());
  }

  @Test
  void aPromotionByHandWithoutCommitsMayGoIfThePrimaryHasTheWalBeforeIt() {
    assertThat(judge(byHand(at(2, 500), ByHand.WITHOUT_COMMITS), NONE, NONE)).isEmpty();
    assertThat(judge(byHand(at(2, 501), ByHand.WITHOUT_COMMITS), NONE, NONE)).isPresent();
  }

  @Test
  void aTimelineAboveThePrimarysStays() {
    Lineage unknown = new Lineage(new TimelineId(4), List.of(at(2, 400)));

    assertThat(judge(own(unknown, 700), NONE, NONE)).contains(new Obstacle.CommitsByHand());
  }

  private static Optional<Obstacle> judge(
      DiscardRule.Own own, Set<TimelineId> continued, Set<TimelineId> lossAccepted) {
    return DiscardRule.obstacle(
        own, new DiscardRule.Primary(SYSTEM, THIRD, new Lsn(900), continued, lossAccepted));
  }

  private static DiscardRule.Own own(Lineage lineage, long end, WalPosition... acknowledged) {
    Token token = new Token(new Revision(new Term(1), 1));
    return new DiscardRule.Own(
        lineage,
        Optional.of(new Lsn(end)),
        ByHand.NEVER,
        Stream.of(acknowledged)
            .map(one -> new AcknowledgedPosition(token, SYSTEM, one, true))
            .toList());
  }

  private static DiscardRule.Own byHand(WalPosition fork, ByHand how) {
    return new DiscardRule.Own(
        new Lineage(THIRD.timeline(), List.of(fork)), Optional.of(new Lsn(800)), how, List.of());
  }

  private static Obstacle lost(int timeline, long lsn) {
    return new Obstacle.LostByPrimary(at(timeline, lsn));
  }

  private static WalPosition at(int timeline, long lsn) {
    return new WalPosition(new TimelineId(timeline), new Lsn(lsn));
  }
}
