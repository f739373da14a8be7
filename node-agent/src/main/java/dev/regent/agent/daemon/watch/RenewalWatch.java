package dev.regent.agent.daemon.watch;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.core.RenewalStatus;
import dev.regent.agent.guard.core.renewal.RenewalGaps;
import dev.regent.agent.service.Service;
import dev.regent.agent.service.ServiceContext;
import dev.regent.agent.service.Tasks;
import dev.regent.agent.service.silence.SilenceLog;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import java.util.List;
import java.util.Optional;

/**
 * Watches the lease renewals that the guard sends by UDP (G4). It records late renewals in the
 * {@link SilenceLog}, from which {@code regent lease advise} recommends a length for the lease. It
 * warns if a running node does not answer the UDP renewals, because a restart of a daemon could
 * then cause a failover.
 */
public final class RenewalWatch implements Service {
  private final Guard guard;
  private final Warnings warnings;
  private final ServiceContext context;
  private final SilenceLog silences;
  private MonotonicTime recordedUntil = MonotonicTime.ZERO;

  public RenewalWatch(ServiceContext context, Guard guard, Warnings warnings, SilenceLog silences) {
    this.context = context;
    this.guard = guard;
    this.warnings = warnings;
    this.silences = silences;
  }

  @Override
  public void start(Tasks tasks) {
    // The guard remembers the last late renewal across restarts of the daemon. Skip one that ended
    // well before now, because an earlier daemon has already recorded it.
    recordedUntil = context.now().minus(RenewalGaps.APART);
    tasks.every("renewals-" + context.database(), RenewalGaps.APART, this::check);
  }

  private void check() {
    Optional<NodeReport> holding = context.report().filter(one -> one.lease().isPresent());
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
