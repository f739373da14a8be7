package dev.regent.agent.holder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.Observation;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.state.Promotion;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("H1, R6, S2: the next job follows from the desired and the observed state")
class H1PlanTest {
  private static final Duration SUSPECT = Node.LEASE.suspectTime();
  private static final Job.Promote PROMOTE =
      new Job.Promote(Node.T1, Node.TL2, Node.lead(Node.T1).rule());

  @Test
  @DisplayName("H1: before the first Instruction only a stopped server is started, in recovery")
  void withoutAnInstructionOnlyAStoppedServerIsStarted() {
    for (PostgresStatus status : PostgresStatus.values()) {
      boolean starts = status == PostgresStatus.STOPPED;
      assertThat(new Node().sees(status).started())
          .as("%s", status)
          .isEqualTo(starts ? List.of(new Job.Start()) : List.of());
    }
  }

  @Test
  @DisplayName("H1: a node that is not to be the primary runs only in recovery, and kills a writer")
  void aNodeThatIsNotToBePrimaryRunsOnlyInRecovery() {
    Map<PostgresStatus, Job> jobs = new EnumMap<>(PostgresStatus.class);
    jobs.put(PostgresStatus.STOPPED, new Job.Start());
    jobs.put(PostgresStatus.PRIMARY, new Job.Kill());
    jobs.put(PostgresStatus.STALLED, new Job.Kill());
    jobs.put(PostgresStatus.DYING, new Job.Kill());
    assertStarts(new Desired.Observe(), jobs);
    jobs.put(PostgresStatus.ABSENT, new Job.Bootstrap());
    assertStarts(new Desired.Bootstrap(), jobs);
    jobs.remove(PostgresStatus.ABSENT);
    jobs.put(PostgresStatus.STANDBY, new Job.Cut(Node.revision(11)));
    assertStarts(new Desired.Stand(), jobs);
    assertStarts(new Desired.Yield(Node.T1), jobs);
  }

  @Test
  @DisplayName("H1: in maintenance a server is left alone, unless it may write")
  void inMaintenanceOnlyAWriterIsKilled() {
    Map<PostgresStatus, Job> jobs = new EnumMap<>(PostgresStatus.class);
    jobs.put(PostgresStatus.PRIMARY, new Job.Kill());
    jobs.put(PostgresStatus.STALLED, new Job.Kill());
    assertStarts(new Desired.Rest(), jobs);
  }

  @Test
  @DisplayName("H1: a standby is told to follow unless it may write or does not answer")
  void aServerFollowsUnlessItIsWritableOrUnresponsive() {
    Map<PostgresStatus, Job> jobs = new EnumMap<>(PostgresStatus.class);
    for (PostgresStatus status : PostgresStatus.values()) {
      jobs.put(status, followJob(Remedy.REWIND));
    }
    jobs.put(PostgresStatus.PRIMARY, new Job.Kill());
    jobs.put(PostgresStatus.STALLED, new Job.Kill());
    jobs.put(PostgresStatus.DYING, new Job.Kill());
    jobs.remove(PostgresStatus.UNRESPONSIVE);
    assertStarts(Node.follow(Remedy.REWIND), jobs);
  }

  @Test
  @DisplayName("I12: a server that hangs is killed after the suspect time, not before")
  void aHungServerIsKilledInTime() {
    for (Desired desired :
        List.of(new Desired.Observe(), Node.follow(Remedy.REWIND), Node.lead(Node.T1))) {
      Node node = new Node().told(11, desired).sees(PostgresStatus.UNRESPONSIVE);
      node.after(SUSPECT.minusMillis(1)).sees(PostgresStatus.UNRESPONSIVE);
      assertThat(node.started()).as("%s", desired).isEmpty();
      node.after(Duration.ofMillis(1)).sees(PostgresStatus.UNRESPONSIVE);
      assertThat(node.started()).as("%s", desired).containsExactly(new Job.Kill());
    }
  }

  @Test
  @DisplayName("H1: the granted node repeats the promotion under a live lease until it succeeds")
  void theGranteeRepeatsThePromotionUntilItSucceeds() {
    for (PostgresStatus status : List.of(PostgresStatus.STANDBY, PostgresStatus.PRIMARY)) {
      Node node = new Node().sees(status).told(11, Node.lead(Node.T1)).leased();
      assertThat(node.started()).as("%s", status).containsExactly(PROMOTE);
      node.ends(new JobResult.Promoted(Node.T1, Node.TL2, Node.END));
      assertThat(node.after(Duration.ofMillis(1)).sees(PostgresStatus.PRIMARY).started()).isEmpty();
    }
    Node stopped = new Node().told(11, Node.lead(Node.T1)).sees(PostgresStatus.STOPPED);
    assertThat(stopped.started()).containsExactly(new Job.Start());
    Node dying = new Node().told(11, Node.lead(Node.T1)).sees(PostgresStatus.DYING);
    assertThat(dying.started()).containsExactly(new Job.Kill());
  }

  @Test
  @DisplayName("S5: a promotion onto another timeline or under another token does not count")
  void aPromotionWithAnotherTokenOrTimelineDoesNotCount() {
    for (JobResult other :
        List.of(
            new JobResult.Promoted(Node.T1, new TimelineId(9), Node.END),
            new JobResult.Promoted(Node.T2, Node.TL2, Node.END))) {
      Node node = new Node().sees(PostgresStatus.STANDBY).told(11, Node.lead(Node.T1)).leased();
      node.after(Duration.ofMillis(1)).ends(other);
      assertThat(node.started()).containsExactly(PROMOTE);
    }
  }

  @Test
  @DisplayName("V7: a node with a dead token becomes a standby, whatever its Instruction says")
  void aDeadTokenMakesAStandby() {
    Desired handOff = new Desired.HandOff(Node.T1, Node.B, false);
    for (Desired desired : List.of(Node.lead(Node.T1), Node.serve(Node.T1), handOff)) {
      Agent.TakeOver dead =
          new Agent.TakeOver(Node.SESSION, Node.revision(1), false, List.of(Node.T1));
      Node writable = new Node(dead).told(11, desired).sees(PostgresStatus.PRIMARY);
      assertThat(writable.started()).containsExactly(new Job.Kill());
      Node stopped = new Node(dead).told(11, desired).sees(PostgresStatus.STOPPED);
      assertThat(stopped.started()).containsExactly(new Job.Start());
    }
  }

  @Test
  @DisplayName("H1: jobs for a serving primary run only while it is a primary with a live lease")
  void onlyALivePrimaryIsServed() {
    Node dying = new Node().told(11, Node.serve(Node.T1)).sees(PostgresStatus.DYING);
    assertThat(dying.started()).containsExactly(new Job.Kill());
    Node unleased = new Node().told(11, Node.serve(Node.T1)).sees(PostgresStatus.PRIMARY);
    assertThat(unleased.started()).isEmpty();
    Node standby = new Node().sees(PostgresStatus.STANDBY).told(11, Node.serve(Node.T1)).leased();
    assertThat(standby.started()).isEmpty();
  }

  @Test
  @DisplayName(
      "S1: a planned rule is applied again under its revision, but an unchanged one is not")
  void aPlannedRuleIsAppliedUnderItsRevision() {
    Node node = Node.serving().told(12, Node.serve(Node.T1));
    assertThat(node.started()).as("the same rule").isEmpty();
    Desired planned = new Desired.Serve(Node.T1, Node.TL2, Node.B1.rule(), SyncSet.ALONE, Node.END);
    node.told(13, planned);
    assertThat(node.started())
        .containsExactly(new Job.ApplySync(Node.revision(13), Node.B1.rule(), true));
    node.ends(new JobResult.SyncInForce(Node.revision(13), Node.B1.rule(), new Lsn(400)));
    assertThat(node.started()).isEmpty();
  }

  @Test
  @DisplayName("S1: a rule is not reported as in force while it changes or the server is stopped")
  void aChangingRuleIsNotInForce() {
    Node node = Node.serving();
    assertThat(node.report().sync()).isPresent();
    Node gone = node.copy().sees(PostgresStatus.STOPPED);
    assertThat(gone.report().sync()).isEmpty();
    Node hung = node.copy().sees(PostgresStatus.UNRESPONSIVE);
    assertThat(hung.report().sync()).as("no answer says nothing").isPresent();
    SyncRule two = new SyncRule(1, List.of(Node.B, Node.W));
    node.told(12, new Desired.Serve(Node.T1, Node.TL2, two, Node.B1, Node.END));
    assertThat(node.started()).containsExactly(new Job.ApplySync(Node.revision(12), two));
    assertThat(node.report().sync()).isEmpty();
  }

  @Test
  @DisplayName("R6: each member of S counts once, and other standbys do not count")
  void eachMemberCountsOnce() {
    SyncSet two = new SyncSet(List.of(Node.B, Node.W), 2);
    Desired serve = new Desired.Serve(Node.T1, Node.TL2, two.rule(), two, Node.END);
    Node node = Node.serving().told(12, serve);
    node.ends(new JobResult.SyncInForce(Node.revision(12), two.rule(), new Lsn(400)));
    node.after(Duration.ofMillis(1));
    PostgresView.WalSender b =
        new PostgresView.WalSender(Node.B, "streaming", new Lsn(300), Lsn.ZERO);
    PostgresView.WalSender a =
        new PostgresView.WalSender(Node.A, "streaming", new Lsn(300), Lsn.ZERO);
    PostgresView.WalSender w =
        new PostgresView.WalSender(Node.W, "streaming", new Lsn(300), Lsn.ZERO);
    assertThat(node.looks(open(false, b, b, a)).started()).isEmpty();
    assertThat(Agent.awaitsStandbys(node.state)).isTrue();
    assertThat(node.looks(open(false, b, w)).started()).containsExactly(new Job.Open());
    assertThat(Agent.awaitsStandbys(node.state)).isFalse();
  }

  @Test
  @DisplayName(
      "R6: a promotion by this daemon is followed by one checkpoint, once clients are admitted")
  void aPromotionIsFollowedByOneCheckpoint() {
    Node node = new Node().sees(PostgresStatus.STANDBY).told(11, Node.lead(Node.T1)).leased();
    node.ends(new JobResult.Promoted(Node.T1, Node.TL2, Node.END));
    node.told(12, Node.serve(Node.T1)).after(Duration.ofMillis(1)).sees(PostgresStatus.PRIMARY);
    node.ends(new JobResult.SyncInForce(Node.revision(12), Node.B1.rule(), new Lsn(400)));
    node.after(Duration.ofMillis(1)).looks(open(true));
    assertThat(node.started()).containsExactly(new Job.Checkpoint(true));
    node.ends(new JobResult.Done());
    assertThat(node.started()).isEmpty();
    assertThat(Node.serving().looks(open(true)).started()).as("not promoted here").isEmpty();
  }

  @Test
  @DisplayName("R3: a switchover's stop is not repeated when it is done or has failed")
  void theStopIsNotRepeated() {
    Desired handOff = new Desired.HandOff(Node.T1, Node.B, true);
    Node done = Node.serving().told(12, handOff).ends(new JobResult.Stopped(new Lsn(900)));
    assertThat(done.started()).isEmpty();
    assertThat(done.after(Duration.ofMillis(1)).sees(PostgresStatus.PRIMARY).started()).isEmpty();
    Node failed = Node.serving().told(12, handOff);
    failed.ends(new JobResult.Failed(ProblemCode.SQL_FAILED, "message", true));
    failed.after(Duration.ofSeconds(1)).sees(PostgresStatus.PRIMARY);
    assertThat(failed.started()).isEmpty();
    assertThat(Node.serving().told(12, handOff).started())
        .containsExactly(
            new Job.StopForSwitchover(
                Node.B, failed.state.setup().database().timings().switchoverStopTimeout(), true));
    Node dying = new Node().told(12, handOff).sees(PostgresStatus.DYING);
    assertThat(dying.started()).containsExactly(new Job.Kill());
    Node absent = new Node().told(12, handOff).sees(PostgresStatus.ABSENT);
    assertThat(absent.started()).isEmpty();
  }

  @Test
  @DisplayName("S2: a standby that streams from the instructed primary is left alone")
  void aStandbyThatStreamsAsInstructedIsLeftAlone() {
    Node node = settled();
    assertThat(node.started()).isEmpty();
    assertThat(node.copy().looks(streaming(Node.TL2, false)).started())
        .as("it does not stream")
        .containsExactly(followJob(Remedy.REWIND));
    assertThat(node.copy().looks(streaming(new TimelineId(1), true)).started())
        .as("of another timeline")
        .containsExactly(followJob(Remedy.REWIND));
    assertThat(node.copy().sees(PostgresStatus.STANDBY).started())
        .as("it receives nothing")
        .containsExactly(followJob(Remedy.REWIND));
    assertThat(node.copy().told(22, Node.follow(Remedy.NONE)).started())
        .as("leave to rewind is no other primary")
        .isEmpty();
  }

  @Test
  @DisplayName("S2: a change of the primary or of the readers starts a new Follow job")
  void anotherPrimaryIsFollowedAnew() {
    Promotion later = new Promotion(Node.B, Node.T2, Node.TL2, new Lsn(301));
    assertThat(settled().told(22, follow(later, true, Optional.empty())).started())
        .hasSize(1)
        .allMatch(Job.Follow.class::isInstance);
    Promotion same = new Promotion(Node.B, Node.T2, Node.TL2, Node.END);
    assertThat(settled().told(22, follow(same, false, Optional.empty())).started()).hasSize(1);
  }

  @Test
  @DisplayName("the Follow job of a cascading standby names both its upstream and the primary")
  void anotherStandbyIsFollowedInPlaceOfThePrimary() {
    Promotion same = new Promotion(Node.B, Node.T2, Node.TL2, Node.END);
    assertThat(settled().told(22, follow(same, true, Optional.of(Node.C))).started())
        .singleElement()
        .isInstanceOfSatisfying(
            Job.Follow.class,
            job -> {
              assertThat(job.upstream().node()).isEqualTo(Node.B);
              assertThat(job.through().map(Job.Upstream::node)).contains(Node.C);
            });
  }

  @Test
  @DisplayName("a delayed standby that replays its WAL before it streams more is left alone")
  void aDelayedStandbyMayReceiveNothing() {
    PostgresView silent = Node.view(PostgresStatus.STANDBY);
    Observation applying =
        new Observation(
            silent,
            Optional.empty(),
            true,
            true,
            false,
            List.of(),
            Optional.empty(),
            true,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    assertThat(settled().looks(applying).started()).isEmpty();
  }

  private static Desired.Follow follow(
      Promotion primary, boolean readers, Optional<NodeId> through) {
    return new Desired.Follow(
        primary,
        new SystemId("7300000000000000001"),
        Remedy.REWIND,
        readers,
        through,
        Optional.empty());
  }

  @Test
  @DisplayName("V4: a follower whose promotion may still come is stopped first")
  void aBegunPromotionIsEndedBeforeFollowing() {
    Node node = new Node().sees(PostgresStatus.STANDBY).told(11, Node.lead(Node.T1)).leased();
    node.told(21, Node.follow(Remedy.REWIND)).after(Duration.ofMillis(1));
    node.ends(new JobResult.Failed(ProblemCode.CANCELLED, "cancelled", true));
    node.after(Duration.ofMillis(1)).sees(PostgresStatus.STANDBY);
    assertThat(node.started()).containsExactly(new Job.Kill());
    node.after(Duration.ofMillis(1)).ends(new JobResult.Done());
    node.after(Duration.ofMillis(1)).sees(PostgresStatus.STOPPED);
    assertThat(node.started()).containsExactly(followJob(Remedy.REWIND));
  }

  private static Node settled() {
    Node node = new Node().sees(PostgresStatus.STANDBY).told(21, Node.follow(Remedy.REWIND));
    node.after(Duration.ofMillis(1)).ends(new JobResult.Done()).after(Duration.ofMillis(1));
    return node.looks(streaming(Node.TL2, true));
  }

  private static void assertStarts(Desired desired, Map<PostgresStatus, Job> jobs) {
    for (PostgresStatus status : PostgresStatus.values()) {
      Optional<Job> job = Optional.ofNullable(jobs.get(status));
      assertThat(new Node().told(11, desired).sees(status).started())
          .as("%s %s", desired, status)
          .isEqualTo(job.stream().toList());
    }
  }

  private static Job.Follow followJob(Remedy remedy) {
    return new Job.Follow(
        new Job.Upstream(
            Node.B,
            new Endpoint("10.0.0.2", 5432),
            new SystemId("7300000000000000001"),
            Node.TL2,
            Node.END),
        remedy,
        true);
  }

  private static Observation open(boolean clients, PostgresView.WalSender... senders) {
    return new Observation(
        Node.view(PostgresStatus.PRIMARY, senders), Optional.empty(), true, clients);
  }

  private static Observation streaming(TimelineId timeline, boolean streams) {
    PostgresView view = Node.view(PostgresStatus.STANDBY);
    return new Observation(
        new PostgresView(
            view.status(),
            view.systemId(),
            view.flushed(),
            view.replayed(),
            true,
            List.of(),
            Optional.of(new PostgresView.Receiver(Node.B, timeline, streams))),
        Optional.empty(),
        true,
        false);
  }
}
