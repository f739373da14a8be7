package dev.regent.agent.service.notify.core;

import dev.regent.agent.service.notify.core.Announcer.Finding;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.notify.Problem;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Distinguishes faults from the expected effects of planned work, such as a switchover or a
 * restart. A notification about an expected effect is sent only if it lasts much longer than such
 * work takes.
 *
 * @param seenAt when each node was last seen to be the subject of planned work
 */
public record PlannedWork(NavigableMap<NodeId, MonotonicTime> seenAt) {
  public static final PlannedWork NONE = new PlannedWork(Collections.emptyNavigableMap());
  public static final String NOT_REDUNDANT = "not-redundant";
  private static final String NO_PRIMARY = "no-primary";
  private static final String PAUSED = "paused";

  /** A node may need this long after the work to stream and become synchronous again. */
  private static final Duration SETTLING = Duration.ofMinutes(1);

  private static final Cause OUTAGE = Cause.planned(Duration.ofSeconds(15));
  private static final Cause NO_SPARE = Cause.planned(Duration.ofMinutes(5));
  private static final Cause FORGOTTEN_RESTART = Cause.planned(Duration.ofHours(1));

  /**
   * What keeps the cluster from being redundant.
   *
   * @param unfit the nodes that could not serve or vote as they should
   * @param lost those of them whose daemon has stopped reporting without a planned reason
   */
  public record Trouble(Set<NodeId> unfit, Set<NodeId> lost) {}

  public static boolean isPlanned(RevokeReason reason) {
    return switch (reason) {
      case SWITCHOVER, SWITCHOVER_ABORTED, RESTORE, UPGRADE -> true;
      case SILENT, POSTGRES_DOWN, POSTGRES_UNRESPONSIVE, POSTGRES_STALLED -> false;
      case SESSION_ENDED, LEASE_LOST, OPERATOR, PROMOTION_FAILED -> false;
    };
  }

  /**
   * Returns this record, updated with the work that is under way now. A planned role change counts
   * as work on all data nodes. A failover clears the record, so that earlier work no longer excuses
   * any problem.
   *
   * @param workedOn the nodes that are being restarted, reinitialized, removed, maintained or shut
   *     down
   */
  public PlannedWork after(
      Phase phase, Set<NodeId> workedOn, Set<NodeId> dataNodes, MonotonicTime now) {
    NavigableMap<NodeId, MonotonicTime> next = new TreeMap<>(seenAt);
    next.values().removeIf(at -> now.isAtLeast(at.plus(SETTLING)));
    if (phase instanceof Phase.Revoked revoked && !isPlanned(revoked.reason())) {
      next.clear();
    } else if (phase instanceof Phase.SwitchingOver || phase instanceof Phase.Revoked) {
      dataNodes.forEach(node -> next.put(node, now));
    }
    workedOn.forEach(node -> next.put(node, now));
    return new PlannedWork(Collections.unmodifiableNavigableMap(next));
  }

  /**
   * Decides whether a problem is a fault or an effect of planned work, and returns it with that
   * cause. For a lack of redundancy, use {@link #explain(Trouble, String)}.
   */
  public Finding explain(Problem problem, String text, Phase phase) {
    String code = problem.code();
    Cause cause = Cause.FAULT;
    if (code.equals(WarningCode.PENDING_RESTART.text())) {
      cause = FORGOTTEN_RESTART;
    } else if (code.equals(PAUSED) || code.equals(WarningCode.STOPPING.text())) {
      cause = Cause.planned(Cause.STEADY);
    } else if (code.equals(NO_PRIMARY) && holder(phase).filter(seenAt::containsKey).isPresent()) {
      cause = OUTAGE;
    }
    return new Finding(problem, text, cause);
  }

  /**
   * Returns the finding for a lack of redundancy, with its cause. If planned work explains it
   * fully, the problem names the node that is being worked on, and otherwise it names no node. The
   * two count as different problems, so a fault during the work still gets its own message.
   */
  public Finding explain(Trouble trouble, String text) {
    Optional<NodeId> node =
        seenAt.keySet().stream()
            .min(
                Comparator.comparing((NodeId one) -> !trouble.unfit().contains(one))
                    .thenComparing(Comparator.naturalOrder()))
            .filter(_ -> trouble.lost().isEmpty() && seenAt.keySet().containsAll(trouble.unfit()));
    return new Finding(
        new Problem(NOT_REDUNDANT, node, false),
        text,
        node.isPresent() ? NO_SPARE : Cause.fault(new TreeSet<>(trouble.unfit()).toString()));
  }

  private static Optional<NodeId> holder(Phase phase) {
    return switch (phase) {
      case Phase.Primary primary -> Optional.of(primary.holder().node());
      case Phase.SwitchingOver switching -> Optional.of(switching.holder().node());
      case Phase.Revoked revoked -> Optional.of(revoked.holder().node());
      case Phase.Granted granted -> Optional.of(granted.holder().node());
      case Phase.Vacant _, Phase.Bootstrapping _, Phase.Standby _ -> Optional.empty();
      case Phase.Paused _, Phase.Resuming _ -> Optional.empty();
    };
  }
}
