package dev.regent.controller.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.ledger.Ballot;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import java.util.ArrayList;
import java.util.List;

/** A leader that commits what the rules decide, for tests that follow a change step by step. */
abstract class LedgerSteps {
  /** What the leader has heard. At first, a is the primary and b streams from it. */
  ViewBuilder reports = ViewBuilder.in(Given.primary()).report(primary()).report(standby());

  Entry entry = reports.build().entry();

  /** The entries that were committed, newest first. */
  final List<Entry> history = new ArrayList<>();

  static ReportBuilder primary() {
    return ReportBuilder.primary(Given.A);
  }

  static ReportBuilder standby() {
    return ReportBuilder.standby(Given.B);
  }

  final void give(Command command) {
    assertThat(CommandRules.decide(view(), command))
        .isInstanceOfSatisfying(Verdict.Do.class, verdict -> commit(verdict.event()));
  }

  final String refusal(Command command) {
    return ((Verdict.Refuse) CommandRules.decide(view(), command)).refusal().message();
  }

  final LedgerEvent decided() {
    return ((RoleDecision.Propose) FailoverDecision.decide(view())).event();
  }

  final void commit(LedgerEvent event) {
    entry = Ballot.propose(entry, entry.revision().term(), event, Given.WALL);
    history.addFirst(entry);
  }

  final RoleView view() {
    return reports.buildAt(entry);
  }
}
