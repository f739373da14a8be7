package dev.regent.agent.holder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.Observation;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("R5: a recovery is waited for as long as it advances")
class R5ReplayTest {
  private static final long RECEIVED = 10L << 30;
  private static final long LEFT = 1L << 30;
  private static final Duration BEAT = Node.LEASE.renewInterval();

  @Test
  @DisplayName("R5: the lease is kept while replay advances, and then the server is promoted")
  void anAdvancingReplayIsWaitedFor() {
    Node node = told();
    assertThat(node.started()).containsExactly(new Job.Replay());
    node.leased();
    long left = LEFT;
    MonotonicTime end = node.now.plus(deadline(node).multipliedBy(3));
    while (node.now.isBefore(end)) {
      left -= 1 << 20;
      beat(node, replaying(left));
      assertThat(node.state.lease().isLive(node.now)).isTrue();
    }
    ends(node, new JobResult.Done()).looks(replaying(0));
    assertThat(node.started()).singleElement().isInstanceOf(Job.Promote.class);
  }

  @Test
  @DisplayName("R5: the lease is given up when replay has stood still for the restart deadline")
  void aStandstillIsGivenUp() {
    Node node = told().leased();
    beat(node, replaying(LEFT - 1));
    MonotonicTime end = node.now.plus(deadline(node));
    while (node.now.plus(BEAT).isBefore(end)) {
      beat(node, replaying(LEFT - 1));
    }
    node.after(end.since(node.now)).wake();
    assertThat(node.state.lease().isDead(Node.T1)).isFalse();
    node.after(Duration.ofMillis(1)).wake();
    assertThat(node.state.lease().isDead(Node.T1)).isTrue();
  }

  @Test
  @DisplayName("R5: a server that dies again and again in its recovery does not advance")
  void aCrashLoopIsGivenUp() {
    Node node = new Node().sees(PostgresStatus.STOPPED).told(11, Node.lead(Node.T1)).leased();
    MonotonicTime since = node.now;
    long work = 0;
    while (node.now.since(since).compareTo(deadline(node)) <= 0) {
      assertThat(node.state.lease().isDead(Node.T1)).isFalse();
      work++;
      beat(node, starting().recovering(work));
    }
    assertThat(node.state.lease().isDead(Node.T1)).as("it advances").isFalse();
    node.after(Duration.ofMillis(1)).sees(PostgresStatus.STOPPED);
    assertThat(node.state.lease().isDead(Node.T1)).as("it died").isTrue();
  }

  @Test
  @DisplayName("R5: crash recovery, which refuses connections, gets the same time")
  void crashRecoveryIsWaitedFor() {
    Node node = new Node().looks(starting()).told(11, Node.lead(Node.T1)).leased();
    MonotonicTime end = node.now.plus(deadline(node).multipliedBy(2));
    for (long work = 1; node.now.isBefore(end); work++) {
      beat(node, starting().recovering(work));
    }
    assertThat(node.state.lease().isLive(node.now)).isTrue();
  }

  @Test
  @DisplayName("V4, H2: a lost lease does not stop a server that only replays WAL")
  void aLostLeaseLeavesAReplayAlone() {
    Node node = told().leased();
    node.now = node.state.lease().validUntil();
    node.wake();
    assertThat(node.of(AgentEffect.MarkDead.class)).hasSize(1);
    assertThat(node.of(AgentEffect.Fence.class)).isEmpty();
    assertThat(node.of(AgentEffect.Cancel.class)).isEmpty();
  }

  @Test
  @DisplayName("R5: a new Instruction cancels the wait for replay, and keeps the server running")
  void aReplayNoLongerWantedIsEnded() {
    Node node = told().leased().told(12, new Desired.Yield(Node.T1));
    assertThat(node.of(AgentEffect.Cancel.class)).hasSize(1);
    ends(node, new JobResult.Failed(ProblemCode.CANCELLED, "cancelled", true))
        .looks(replaying(LEFT));
    assertThat(node.started()).containsExactly(new Job.Cut(Node.revision(12)));
  }

  @Test
  @DisplayName("a server in recovery is not hung, even though it does not answer")
  void recoveryIsNoHang() {
    Node node = new Node().sees(PostgresStatus.UNRESPONSIVE).told(11, new Desired.Stand());
    Observation silent =
        new Observation(Node.view(PostgresStatus.UNRESPONSIVE), Optional.empty(), true, false);
    for (long work = 1; work < 20; work++) {
      node.after(BEAT).looks(silent.recovering(work));
      assertThat(node.started()).doesNotContain(new Job.Kill());
    }
    node.after(Node.LEASE.suspectTime()).looks(silent.recovering(19));
    assertThat(node.started()).containsExactly(new Job.Kill());
  }

  @Test
  @DisplayName("the report has the replay rate, and the time since replay last advanced")
  void theReportHasTheReplayRate() {
    Node node = new Node().looks(replaying(LEFT));
    assertThat(node.report().replayTime()).isEmpty();
    for (int second = 1; second <= 4; second++) {
      node.after(Duration.ofSeconds(1)).looks(replaying(LEFT - second * (64L << 20)));
    }
    assertThat(node.report().recovery()).contains(new NodeReport.Recovery(64L << 20, 0));
    assertThat(node.report().replayTime().orElseThrow().toSeconds()).isEqualTo(12);
    node.after(Duration.ofSeconds(7)).looks(replaying(LEFT - 4 * (64L << 20)));
    assertThat(node.report().recovery()).contains(new NodeReport.Recovery(64L << 20, 7000));
    node.after(Duration.ofSeconds(1)).looks(replaying(0));
    assertThat(node.report().recovery()).isEmpty();
    assertThat(node.report().replayTime()).contains(Duration.ZERO);
  }

  private static Node told() {
    return new Node().looks(replaying(LEFT)).told(11, Node.lead(Node.T1));
  }

  private static Node ends(Node node, JobResult result) {
    return node.after(Duration.ofMillis(1)).ends(result).after(Duration.ofMillis(1));
  }

  private static void beat(Node node, Observation look) {
    node.after(BEAT).wake().leased().looks(look);
  }

  private static Duration deadline(Node node) {
    return node.state.setup().database().timings().restartDeadline();
  }

  private static Observation starting() {
    return new Observation(Node.view(PostgresStatus.STARTING), Optional.empty(), true, false);
  }

  /** Returns a probe of a standby with this many bytes left to replay. */
  private static Observation replaying(long left) {
    Lsn replayed = new Lsn(RECEIVED - left);
    PostgresView view = Node.view(PostgresStatus.STANDBY);
    Observation look =
        new Observation(
            new PostgresView(
                view.status(),
                view.systemId(),
                new WalPosition(Node.TL2, new Lsn(RECEIVED)),
                replayed,
                true,
                List.of(),
                Optional.empty()),
            Optional.empty(),
            true,
            false);
    return left == 0 ? look : look.recovering(replayed.value());
  }
}
