package dev.regent.agent.holder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.service.silence.SilenceLog;
import dev.regent.agent.service.silence.SilenceWatch;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.SilenceSummary;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The silences that are recorded for the steps of a real agent. */
class SilenceWatchTest {

  private final SilenceLog log = new SilenceLog(InstantSource.fixed(Instant.EPOCH));
  private final Node node = Node.serving();

  @BeforeEach
  void watch() {
    node.watch = Optional.of(new SilenceWatch(log));
    renewAfter(750);
  }

  @Test
  void regularRenewalsAndASwitchoverAreNoSilence() {
    renewAfter(750);
    renewAfter(760);
    node.after(Duration.ofMillis(700)).told(12, Node.follow(Remedy.REWIND));
    node.after(Duration.ofHours(1)).told(21, Node.serve(Node.T2)).leased();

    assertThat(log.summary()).isEqualTo(new SilenceSummary(1510, List.of(), List.of()));
  }

  @Test
  void aLateRenewalCountsAgainstTheProfilesThatWouldNotTolerateIt() {
    renewAfter(1199);
    renewAfter(1200);

    assertThat(failovers()).containsExactly(2, 1, 0, 0);
  }

  @Test
  void aLostLeaseIsSilentUntilALeaderIsHeardAgain() {
    node.after(Duration.ofSeconds(4)).wake();
    node.after(Duration.ofSeconds(2)).told(12, Node.follow(Remedy.REWIND));

    assertThat(failovers()).containsExactly(1, 1, 1, 0);
    assertThat(log.summary().longest().getFirst().millis()).isEqualTo(6000);
  }

  @Test
  void aHangThatAFailoverEndsCountsAgainstEveryProfile() {
    hang();
    node.sees(PostgresStatus.PRIMARY);
    assertThat(failovers()).containsExactly(0, 1, 0, 0);

    hang();
    node.told(12, Node.follow(Remedy.REWIND));
    assertThat(failovers()).containsExactly(1, 2, 1, 1);
  }

  @Test
  void theRoundTripIsTheShortestRecentOneOfAVoterThatAnswersAfterTheMajority() {
    for (int millis : new int[] {300, 41, 40, 90, 42, 43, 44, 45}) {
      assertThat(log.summary().farthest().filter(far -> far.voter().equals(Node.B))).isEmpty();
      renewAfter(750);
      node.after(Duration.ofMillis(millis)).hears(node.ack(Node.B));
    }
    assertThat(log.summary().farthest()).contains(new SilenceSummary.RoundTrip(Node.B, 40));

    node.told(12, Node.follow(Remedy.REWIND));
    assertThat(log.summary().farthest()).isEmpty();
  }

  private void hang() {
    node.sees(PostgresStatus.UNRESPONSIVE);
    renewAfter(750);
    renewAfter(750);
  }

  private void renewAfter(long millis) {
    node.after(Duration.ofMillis(millis)).wake().leased();
  }

  private List<Integer> failovers() {
    return Stream.of(ProfileName.values()).map(log.summary()::failovers).toList();
  }
}
