package dev.regent.controller.role;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.wal.WalHistory;
import dev.regent.protocol.witness.StoreId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A node's report; by default a consistent standby at TL2 500 that streams. */
public final class ReportBuilder {
  private Session session;
  private PostgresStatus status = PostgresStatus.STANDBY;
  private Revision obeyed = Given.REVISION;
  private Optional<SystemId> systemId = Optional.of(Given.SYSTEM);
  private WalPosition flushed = Given.at(Given.TL2, 500);
  private Lsn replayed = Lsn.ZERO;
  private boolean consistent = true;
  private boolean intact = true;
  private boolean streaming = true;
  private boolean paused;
  private final List<PostgresView.WalSender> senders = new ArrayList<>();
  private Optional<Token> lease = Optional.empty();
  private Optional<Token> dead = Optional.empty();
  private Optional<NodeReport.Cut> cut = Optional.empty();
  private Optional<NodeReport.Promoted> promoted = Optional.empty();
  private Optional<NodeReport.Sync> sync = Optional.empty();
  private Optional<NodeReport.Stopped> stopped = Optional.empty();
  private Optional<NodeReport.Problem> problem = Optional.empty();
  private Optional<NodeReport.Copying> copying = Optional.empty();
  private Optional<NodeReport.LeaderHeard> leader = Optional.empty();
  private List<NodeId> answered = List.of();
  private Optional<List<NodeReport.Warning>> warnings = Optional.empty();
  private Optional<Long> look = Optional.empty();
  private Optional<NodeReport.Recovery> recovery = Optional.empty();
  private Optional<Long> notWritableMillis = Optional.empty();
  private Optional<Duration> watchdogTtl = Optional.empty();
  private Optional<WalHistory> history = Optional.empty();
  private Optional<TimelineId> archivedTimeline = Optional.empty();
  private long sequence = 1;

  private Optional<Revision> taskDone = Optional.empty();

  private ReportBuilder(Session session) {
    this.session = session;
  }

  /** A standby that has stopped receiving WAL and answers the current round (S2). */
  static ReportBuilder answer(NodeId node) {
    return standby(node).cut(Given.REVISION, ViewBuilder.ROUND);
  }

  public static ReportBuilder standby(NodeId node) {
    return new ReportBuilder(Given.session(node));
  }

  /** A serving primary at TL2 500 under T1, which hears from the leader and from every voter. */
  public static ReportBuilder primary(NodeId node) {
    ReportBuilder report = new ReportBuilder(Given.session(node));
    report.status = PostgresStatus.PRIMARY;
    report.lease = Optional.of(Given.T1);
    report.answered = List.of(Given.A, Given.B, Given.W);
    return report.hearing(Given.REVISION.term(), 0);
  }

  public static ReportBuilder empty(NodeId node) {
    ReportBuilder report = standby(node).status(PostgresStatus.ABSENT).at(WalPosition.NONE);
    report.systemId = Optional.empty();
    return report;
  }

  public ReportBuilder in(Session other) {
    session = other;
    return this;
  }

  public ReportBuilder status(PostgresStatus next) {
    status = next;
    return this;
  }

  public ReportBuilder system(SystemId id) {
    systemId = Optional.of(id);
    return this;
  }

  public ReportBuilder at(WalPosition position) {
    flushed = position;
    return this;
  }

  public ReportBuilder replayed(long lsn) {
    replayed = Given.lsn(lsn);
    return this;
  }

  public ReportBuilder inconsistent() {
    consistent = false;
    return this;
  }

  public ReportBuilder obeying(Revision revision) {
    obeyed = revision;
    return this;
  }

  public ReportBuilder damaged() {
    intact = false;
    return this;
  }

  public ReportBuilder notStreaming() {
    streaming = false;
    return this;
  }

  ReportBuilder stopping() {
    return warning(WarningCode.STOPPING);
  }

  ReportBuilder warning(WarningCode code) {
    return warning(code, "");
  }

  ReportBuilder warning(WarningCode code, String message) {
    warnings = Optional.of(List.of(new NodeReport.Warning(code.text(), message)));
    return this;
  }

  public ReportBuilder paused() {
    paused = true;
    return this;
  }

  public ReportBuilder sender(NodeId standby, long reached) {
    senders.add(
        new PostgresView.WalSender(standby, "streaming", Given.lsn(reached), Given.lsn(reached)));
    return this;
  }

  public ReportBuilder lease(Token token) {
    lease = Optional.of(token);
    return this;
  }

  public ReportBuilder dead(Token token) {
    dead = Optional.of(token);
    return this;
  }

  public ReportBuilder cut(Revision revision, long request) {
    cut = Optional.of(new NodeReport.Cut(revision, request));
    return this;
  }

  public ReportBuilder promoted(NodeReport.Promoted done) {
    promoted = Optional.of(done);
    return this;
  }

  public ReportBuilder inForce(NodeReport.Sync rule) {
    sync = Optional.of(rule);
    return this;
  }

  public ReportBuilder stopped(Token token, long end) {
    stopped = Optional.of(new NodeReport.Stopped(token, Given.lsn(end)));
    return this;
  }

  public ReportBuilder problem(Revision revision, boolean retry) {
    problem = Optional.of(new NodeReport.Problem(revision, "code", "message", retry));
    return this;
  }

  public ReportBuilder hearing(Term term, long silentMillis) {
    leader = Optional.of(new NodeReport.LeaderHeard(term, silentMillis));
    return this;
  }

  /** The node has not heard from any leader yet. */
  public ReportBuilder deaf() {
    leader = Optional.empty();
    return this;
  }

  /** Only these voters acknowledged the node's latest lease rounds. */
  public ReportBuilder answeredBy(NodeId... voters) {
    answered = List.of(voters);
    return this;
  }

  /** Sets the number of the probe. A report without one comes from an older release. */
  public ReportBuilder look(long number) {
    look = Optional.of(number);
    return this;
  }

  /** Sets the replay backlog and the replay rate. */
  public ReportBuilder replaying(long leftBytes, long bytesPerSecond) {
    replayed = new Lsn(flushed.lsn().value() - leftBytes);
    recovery = Optional.of(new NodeReport.Recovery(bytesPerSecond, 0));
    return this;
  }

  /** The replay has made no progress for this long. */
  public ReportBuilder replayingNothingFor(Duration time) {
    recovery =
        recovery.map(known -> new NodeReport.Recovery(known.bytesPerSecond(), time.toMillis()));
    return this;
  }

  public ReportBuilder notWritable(Duration time) {
    notWritableMillis = Optional.of(time.toMillis());
    return this;
  }

  /** The node has finished the task that this entry ordered. */
  public ReportBuilder taskDone(Revision ordered) {
    taskDone = Optional.of(ordered);
    return this;
  }

  ReportBuilder watchdog(Duration ttl) {
    watchdogTtl = Optional.of(ttl);
    return this;
  }

  public ReportBuilder sequence(long next) {
    sequence = next;
    return this;
  }

  private PostgresView view() {
    boolean receives = status == PostgresStatus.STANDBY && streaming;
    return new PostgresView(
        status,
        systemId,
        flushed,
        replayed.equals(Lsn.ZERO) ? flushed.lsn() : replayed,
        consistent,
        List.copyOf(senders),
        Optional.of(new PostgresView.Receiver(Given.A, flushed.timeline(), true))
            .filter(_ -> receives));
  }

  public NodeReport build() {
    return new NodeReport(
        session,
        sequence,
        obeyed,
        paused,
        view(),
        intact,
        true,
        lease,
        dead,
        cut,
        promoted,
        sync,
        stopped,
        problem,
        leader,
        Optional.of(answered),
        look,
        warnings,
        recovery,
        notWritableMillis,
        taskDone,
        copying,
        watchdogTtl,
        Optional.empty(),
        Optional.empty(),
        Optional.of(true),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        archivedTimeline,
        history);
  }

  /** Sets the forks of the node's timeline. A report without them comes from release 0.5.0. */
  ReportBuilder forks(WalPosition... forks) {
    history = Optional.of(new WalHistory(List.of(forks), Optional.empty()));
    return this;
  }

  /** The node was promoted by hand at this position, onto its present timeline. */
  ReportBuilder promotedByHandAt(WalPosition fork) {
    history = Optional.of(new WalHistory(List.of(fork), Optional.of(flushed.timeline())));
    return this;
  }

  ReportBuilder archived(TimelineId timeline) {
    archivedTimeline = Optional.of(timeline);
    return this;
  }

  ReportBuilder copying() {
    copying = Optional.of(new NodeReport.Copying(1, 2, 1_000));
    return this;
  }

  public ReportBuilder failingWith(String code) {
    problem = Optional.of(new NodeReport.Problem(Given.REVISION, code, "no", true));
    return this;
  }

  ReportBuilder fetched(StoreId store) {
    cut = cut.map(one -> new NodeReport.Cut(one.revision(), one.request(), Optional.of(store)));
    return this;
  }
}
