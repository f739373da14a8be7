package dev.regent.agent.service;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Term;
import dev.regent.protocol.Token;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import java.util.Optional;

/** Builds the reports that a service receives from the agent of node a. */
public final class Reports {
  private static final Session SESSION = new Session(new NodeId("a"), 1, 2);

  private Reports() {}

  public static NodeReport report(PostgresStatus status, boolean open) {
    boolean leads = status == PostgresStatus.PRIMARY;
    return new NodeReport(
        SESSION,
        1,
        Revision.NONE,
        false,
        PostgresView.ABSENT.with(status),
        true,
        open,
        leads ? Optional.of(new Token(new Revision(new Term(1), 1))) : Optional.empty(),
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
        Optional.empty(),
        Optional.of(true),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
