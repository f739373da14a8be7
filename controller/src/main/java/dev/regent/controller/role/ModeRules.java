package dev.regent.controller.role;

import dev.regent.controller.role.CommandRules.Verdict;
import dev.regent.protocol.Command;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.util.Optional;

/** Checks a command that changes the mode or the number of confirmations (M12). */
final class ModeRules {
  private ModeRules() {}

  static Verdict decide(RoleView view, Command.SetMode order) {
    DatabaseState state = view.state();
    if (!(state.phase() instanceof Phase.Primary)) {
      return CommandRules.conflict(view, "the mode changes under a serving primary only");
    }
    if (state.isRelaxing()) {
      return CommandRules.conflict(
          view, "performance is ordered and not in force yet: wait until status shows it");
    }
    ProtectionMode mode = order.mode().orElse(state.wantedMode());
    int confirmations = order.confirmations().orElse(view.wantedConfirmations());
    return impossible(view, mode, confirmations)
        .map(why -> CommandRules.refuse(Kind.INVALID, why))
        .orElseGet(() ->
            mode == state.wantedMode() && confirmations == view.wantedConfirmations()
                ? CommandRules.conflict(view, "it has this mode and these confirmations already")
                : new Verdict.Do(new LedgerEvent.ModeOrdered(mode, confirmations, order.by())));
  }

  private static Optional<String> impossible(
      RoleView view, ProtectionMode mode, int confirmations) {
    int standbys = view.dataNodes().size() - 1;
    boolean possible = !mode.isSynchronous() || confirmations <= standbys;
    return confirmations > 0 && possible
        ? Optional.empty()
        : Optional.of(
            "%d confirmations of %d standbys: give 1 to %d"
                .formatted(confirmations, standbys, Math.max(1, standbys)));
  }
}
