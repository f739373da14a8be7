package dev.regent.agent.daemon;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.client.GuardClient;
import dev.regent.agent.guard.core.RenewalStatus;
import dev.regent.agent.guard.core.renewal.RenewalGaps;
import dev.regent.agent.silence.SilenceLog;
import dev.regent.controller.task.Periodic;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the guard's own renewals, for the status, the record of silences and restarts (G4). */
final class RenewalWatch {
  private static final Logger LOG = LoggerFactory.getLogger(RenewalWatch.class);

  private final Guard guard;
  private final Warnings warnings;
  private final Supplier<Optional<NodeReport>> report;
  private final SilenceLog silences;
  private MonotonicTime recordedUntil;

  RenewalWatch(
      Guard guard, Warnings warnings, Supplier<Optional<NodeReport>> report, SilenceLog silences) {
    this.guard = guard;
    this.warnings = warnings;
    this.report = report;
    this.silences = silences;
    this.recordedUntil = MonotonicTime.ZERO;
  }

  /** Has the guard run this node's keeper. Without it, the node works through its daemon alone. */
  static void startKeeper(GuardClient guard, Keepers.Place place) {
    if (guard.keep(place.file(), place.endpoint()) instanceof Guard.Answer.Refused(String reason)) {
      LOG.warn("The guard does not answer lease renewals, so only the daemon does: {}", reason);
    }
  }

  /** An earlier daemon has recorded the gaps that ended well before {@code now}. */
  Thread start(DatabaseName database, MonotonicTime now) {
    recordedUntil = now.minus(RenewalGaps.APART);
    return Periodic.start("renewals-" + database, RenewalGaps.APART, this::check);
  }

  void check() {
    Optional<NodeReport> holding = report.get().filter(one -> one.lease().isPresent());
    Optional<RenewalStatus> status = holding.flatMap(_ -> guard.renewal());
    status
        .flatMap(RenewalStatus::gap)
        .filter(gap -> recordedUntil.isBefore(gap.endedAt()))
        .ifPresent(gap -> {
          recordedUntil = gap.endedAt();
          silences.renewalWasLate(gap.length());
        });
    List<NodeId> running = holding.flatMap(NodeReport::answered).orElse(List.of());
    List<String> blocked =
        status.stream()
            .flatMap(one -> one.unanswered().stream())
            .filter(running::contains)
            .map(NodeId::name)
            .toList();
    warnings.set(
        WarningCode.NO_DATAGRAMS,
        blocked.isEmpty() ? Optional.empty() : Optional.of(message(blocked)));
  }

  private static String message(List<String> nodes) {
    return ("lease renewals by UDP get no answer from %s, so a restart of a daemon may"
            + " cause a failover;"
            + " allow UDP on the cluster port between all nodes")
        .formatted(String.join(", ", nodes));
  }
}
