package dev.regent.agent.service.pooler;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import java.util.List;
import java.util.Optional;

/** Builds the report of a data node on which the pooler is enabled. */
public final class TestReport {
  private final NodeId node;
  private final PostgresStatus status;
  private boolean open = true;
  private Optional<Token> lease = Optional.empty();
  private Lsn position = new Lsn(1L << 30);
  private PoolerReport pooler =
      new PoolerReport(
          true, Optional.empty(), List.of(), List.of(), Optional.empty(), Optional.empty());

  public TestReport(NodeId node, PostgresStatus status) {
    this.node = node;
    this.status = status;
  }

  public static TestReport primary(NodeId node, int token) {
    TestReport report = new TestReport(node, PostgresStatus.PRIMARY);
    report.lease = Optional.of(new Token(new Revision(new Term(1), token)));
    return report;
  }

  static TestReport standby(NodeId node) {
    return new TestReport(node, PostgresStatus.STANDBY);
  }

  public TestReport closed() {
    open = false;
    return this;
  }

  TestReport withoutLease() {
    lease = Optional.empty();
    return this;
  }

  TestReport behind(long megabytes) {
    position = new Lsn(position.value() - (megabytes << 20));
    return this;
  }

  TestReport with(PoolerReport next) {
    pooler = next;
    return this;
  }

  private PostgresView view() {
    TimelineId timeline = new TimelineId(2);
    return new PostgresView(
        status,
        Optional.empty(),
        new WalPosition(timeline, position),
        position,
        true,
        List.of(),
        Optional.of(new PostgresView.Receiver(node, timeline, true)));
  }

  public NodeReport build() {
    return new NodeReport(
        new Session(node, 1, 1),
        1,
        Revision.NONE,
        false,
        view(),
        true,
        open,
        lease,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(pooler),
        Optional.of(true),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
