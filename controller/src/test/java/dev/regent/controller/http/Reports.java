package dev.regent.controller.http;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.Step;
import java.util.List;
import java.util.Optional;

/** Builds reports by changing single fields of a healthy one. */
record Reports(
    Session session,
    PostgresStatus status,
    Lsn flushed,
    Lsn replayed,
    boolean streaming,
    boolean open,
    boolean paused,
    Optional<Token> lease,
    Optional<NodeReport.Problem> problem,
    List<NodeReport.Warning> warnings) {

  static Reports primary() {
    return new Reports(
        Samples.SESSION_A,
        PostgresStatus.PRIMARY,
        Samples.POSITION,
        Samples.POSITION,
        false,
        true,
        false,
        Optional.of(Samples.TOKEN),
        Optional.empty(),
        List.of());
  }

  static Reports standby() {
    return new Reports(
        Samples.SESSION_B,
        PostgresStatus.STANDBY,
        Samples.POSITION,
        Samples.POSITION,
        true,
        true,
        false,
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  Reports with(PostgresStatus next) {
    return new Reports(
        session, next, flushed, replayed, streaming, open, paused, lease, problem, warnings);
  }

  Reports behind(long bytes) {
    Lsn lower = new Lsn(Samples.POSITION.value() - bytes);
    return new Reports(
        session, status, lower, lower, streaming, open, paused, lease, problem, warnings);
  }

  Reports notStreaming() {
    return new Reports(
        session, status, flushed, replayed, false, open, paused, lease, problem, warnings);
  }

  Reports closed() {
    return new Reports(
        session, status, flushed, replayed, streaming, false, paused, lease, problem, warnings);
  }

  Reports withoutLease() {
    return new Reports(
        session,
        status,
        flushed,
        replayed,
        streaming,
        open,
        paused,
        Optional.empty(),
        problem,
        warnings);
  }

  Reports inPause() {
    return new Reports(
        session,
        status,
        flushed,
        replayed,
        streaming,
        open,
        true,
        Optional.empty(),
        problem,
        warnings);
  }

  Reports withProblem(String message) {
    return new Reports(
        session,
        status,
        flushed,
        replayed,
        streaming,
        open,
        paused,
        lease,
        Optional.of(new NodeReport.Problem(Samples.REVISION, "rewind-failed", message, true)),
        warnings);
  }

  Reports withWarning(String code, String message) {
    return new Reports(
        session,
        status,
        flushed,
        replayed,
        streaming,
        open,
        paused,
        lease,
        problem,
        List.of(new NodeReport.Warning(code, message)));
  }

  /** Makes this a report of a later session of the node. */
  Reports inSession(long start) {
    return of(new Session(session.node(), start, 7));
  }

  Reports of(Session other) {
    return new Reports(
        other, status, flushed, replayed, streaming, open, paused, lease, problem, warnings);
  }

  private PostgresView postgres() {
    boolean primary = status == PostgresStatus.PRIMARY;
    return new PostgresView(
        status,
        Optional.of(Samples.SYSTEM),
        new WalPosition(Samples.TIMELINE, flushed),
        replayed,
        true,
        primary
            ? List.of(new PostgresView.WalSender(Samples.B, "streaming", flushed, replayed))
            : List.of(),
        streaming
            ? Optional.of(new PostgresView.Receiver(Samples.A, Samples.TIMELINE, true))
            : Optional.empty());
  }

  NodeReport build() {
    return build(1, Optional.empty(), Optional.empty());
  }

  NodeReport build(long sequence, Optional<NodeReport.Copying> copying, Optional<Step> step) {
    return new NodeReport(
        session,
        sequence,
        Samples.REVISION,
        paused,
        postgres(),
        true,
        open,
        lease,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        problem,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(warnings),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        copying,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(true),
        Optional.empty(),
        Optional.empty(),
        step,
        Optional.empty(),
        Optional.empty());
  }
}
