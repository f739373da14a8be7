package dev.regent.agent.service.health.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.health.VolumeSpace;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a primary with a fault of its own machine asks to be replaced (F5, Q3, Q10). The
 * coordinator checks the request like an operator's, so the change of primary never loses a commit.
 *
 * @param acceptedAt when the coordinator last accepted such a request from this node
 * @param forced whether that request was a failover
 */
public record ProtectiveSwitchover(Optional<MonotonicTime> acceptedAt, boolean forced) {
  public static final ProtectiveSwitchover NONE = new ProtectiveSwitchover(Optional.empty(), false);

  /** The minimum time between switchovers, because each attempt interrupts the clients. */
  private static final Duration REST = Duration.ofMinutes(10);

  private static final Duration BEFORE_FAILOVER = Duration.ofSeconds(10);

  /** What is wrong with the primary. */
  public enum Cause {
    SPACE("has no room for writes", 20),
    STOPPED_WRITES("has no room for writes", 10),
    DAMAGE("was promoted with damaged pages", 0),
    SESSIONS("cannot open new sessions", 0),
    LINK("has no link on the VIP's network device", 0);

    private final String text;

    /** How much of each of the target's volumes must be free. */
    private final int freePercent;

    Cause(String text, int freePercent) {
      this.text = text;
      this.freePercent = freePercent;
    }

    /**
     * Returns the cause for a switchover, or empty if none of the actions that the disk space rules
     * have chosen is a switchover.
     */
    public static Optional<Cause> of(List<SpaceRules.Action> due) {
      return due.contains(SpaceRules.Action.MOVE_WRITES)
          ? Optional.of(STOPPED_WRITES)
          : Optional.of(SPACE).filter(_ -> due.contains(SpaceRules.Action.SWITCH_OVER));
    }
  }

  /** A standby, with its volumes and the result of a new connection to it. */
  public record Standby(NodeId node, List<VolumeSpace> volumes, boolean acceptsSessions) {
    boolean hasRoomFor(Cause cause) {
      return (cause.freePercent == 0 || !volumes.isEmpty())
          && volumes.stream()
              .allMatch(one -> one.freeBytes() >= one.totalBytes() / 100 * cause.freePercent);
    }
  }

  /**
   * Returns whether a node's damage dates from its time as a standby (Q3). Damage that is first
   * found on a primary causes no automatic switchover. It is left to {@code regent repair}, which
   * first scans the standby to make sure that the standby is undamaged.
   *
   * @param before the previous result
   */
  public static boolean wasDamagedAsStandby(boolean before, NodeReport own) {
    return own.warns(WarningCode.DAMAGED_PAGES)
        && (before || own.postgres().status() == PostgresStatus.STANDBY);
  }

  /** What a node knows when it has found a fault. */
  public record Situation(
      NodeId self, Cause cause, Autonomy autonomy, DatabaseState state, List<Standby> standbys) {}

  /** Returns the commands to try in turn, until the coordinator accepts one. */
  public List<Command> requests(Situation found, MonotonicTime now) {
    boolean isPrimary =
        found.state().phase() instanceof Phase.Primary primary
            && primary.holder().node().equals(found.self());
    boolean rests = !hasPassed(REST, now);
    if (!isPrimary || found.autonomy() != Autonomy.ON || (rests && !mayForce(found, now))) {
      return List.of();
    }
    String by = "Regent, because %s %s".formatted(found.self(), found.cause().text);
    return found.standbys().stream()
        .filter(Standby::acceptsSessions)
        .filter(standby -> standby.hasRoomFor(found.cause()))
        .map(standby -> Optional.of(standby.node()))
        .<Command>map(target ->
            rests
                ? new Command.Failover(target, false, by)
                : new Command.Switchover(target, false, by))
        .toList();
  }

  /**
   * Returns whether this node may ask for a failover, because it is still the primary some time
   * after the coordinator accepted its request for a switchover. A server that cannot open sessions
   * may be unable to complete a switchover, and it serves no new clients anyway.
   */
  private boolean mayForce(Situation found, MonotonicTime now) {
    return found.cause() == Cause.SESSIONS
        && found.state().isSynchronous()
        && !forced
        && hasPassed(BEFORE_FAILOVER, now);
  }

  private boolean hasPassed(Duration time, MonotonicTime now) {
    return acceptedAt.filter(at -> now.isBefore(at.plus(time))).isEmpty();
  }

  public static ProtectiveSwitchover accepted(Command request, MonotonicTime now) {
    return new ProtectiveSwitchover(Optional.of(now), request instanceof Command.Failover);
  }
}
