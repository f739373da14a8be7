package dev.regent.agent.hook;

import dev.regent.agent.engine.Warnings;
import dev.regent.protocol.HookResult;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.Consumer;

/**
 * Tells a program of the operator's which role this node's server has, as Patroni's callback does.
 *
 * <p><b>Guarantees.</b> Nothing waits for the program. One runs at a time, and the last role is
 * always told; one that was over before its turn came may be left out.
 */
final class RoleHook {

  private final HookProgram program;
  private final Warnings warnings;
  private final Consumer<HookResult> history;
  private final BlockingDeque<Role> changes = new LinkedBlockingDeque<>();
  private Optional<Role> seen = Optional.empty();

  /** What a server is to its clients. */
  enum Role {
    PRIMARY,
    STANDBY,
    STOPPED
  }

  RoleHook(HookProgram program, Warnings warnings, Consumer<HookResult> history) {
    this.program = program;
    this.warnings = warnings;
    this.history = history;
  }

  /** Runs the program from now on. */
  Thread start() {
    return Thread.ofPlatform().daemon().name("hook-" + program.database()).start(this::run);
  }

  /** Takes the agent's newest report; returns at once. */
  synchronized void report(NodeReport report) {
    Optional<Role> now = role(report);
    if (now.isPresent() && !now.equals(seen)) {
      seen = now;
      changes.add(now.get());
    }
  }

  /** Empty while it is on its way from one to another. */
  static Optional<Role> role(NodeReport report) {
    return switch (report.postgres().status()) {
      case PRIMARY ->
          report.isWritable() && report.open() ? Optional.of(Role.PRIMARY) : Optional.empty();
      case STANDBY -> Optional.of(Role.STANDBY);
      case STOPPED, ABSENT -> Optional.of(Role.STOPPED);
      case DYING, STARTING, STALLED, UNRESPONSIVE -> Optional.empty();
    };
  }

  private void run() {
    Optional<Role> told = Optional.empty();
    boolean hasRun = false;
    try {
      while (true) {
        Role next = changes.take();
        while (!changes.isEmpty()) {
          next = changes.take();
        }
        if (!told.equals(Optional.of(next))) {
          HookResult result = tell(next);
          warnings.set(
              WarningCode.HOOK, Optional.of(result.outcome()).filter(_ -> !result.succeeded()));
          // Until the server has run once, calls are for a daemon's start, not for a change.
          if (hasRun) {
            history.accept(result);
          }
          hasRun |= next != Role.STOPPED;
          told = Optional.of(next);
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private HookResult tell(Role role) throws InterruptedException {
    // Callbacks that were written for Patroni compare with its word.
    String word = role == Role.STANDBY ? "replica" : role.name().toLowerCase(Locale.ROOT);
    return program.run(
        List.of("on_role_change", word, program.database().name()), Map.of("REGENT_ROLE", word));
  }
}
