package dev.regent.agent.shutdown;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches over from a primary whose daemon is about to exit, so that clients do not have to wait
 * for its lease to expire.
 *
 * <p><b>Guarantees.</b> {@link #run} returns when another node is the primary and this node follows
 * it, when the switchover has failed, or at its time limit. It returns at once when this node is
 * not the primary or no standby is ready. If a switchover to this node has already begun, it waits
 * for that one and requests no other. It does not wait for a successor that is shutting down.
 */
final class ShutdownSwitchover {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownSwitchover.class);
  private static final Duration ANSWER = Duration.ofSeconds(5);
  private static final Duration BEAT = Duration.ofMillis(50);

  private final DatabaseName database;
  private final NodeId self;
  private final Ledger ledger;

  ShutdownSwitchover(DatabaseName database, NodeId self, Ledger ledger) {
    this.database = database;
    this.self = self;
    this.ledger = ledger;
  }

  /** Gives access to the local voter's and agent's view of the database, and to the leader. */
  interface Ledger {
    /** Returns the current state, or empty while this node has no running voter. */
    Optional<Standing> standing();

    CompletionStage<CommandResult> ask(Command command, Duration limit);

    MonotonicTime now();
  }

  /**
   * The ledger's phase and revision, and the state of the local server.
   *
   * @param staying the data nodes that are running and are not shutting down
   */
  record Standing(Phase phase, Revision revision, Own own, Set<NodeId> staying) {}

  /** The state of this node's PostgreSQL. */
  enum Own {
    WRITABLE,
    FOLLOWS,
    NEITHER
  }

  /** The next step: to request a switchover, to wait, or to finish. */
  enum Next {
    ASK,
    WAIT,
    END
  }

  /**
   * Switches over, and waits at most this long for the result. The checkpoints before a switchover
   * have their own limits, and do not count against this one.
   */
  void run(Duration limit) throws InterruptedException {
    MonotonicTime end = ledger.now().plus(limit);
    Optional<Revision> begun = Optional.empty();
    while (ledger.now().isBefore(end)) {
      Optional<Standing> standing = ledger.standing();
      if (standing.isEmpty()) {
        return;
      }
      if (standing.get().phase() instanceof Phase.SwitchingOver
          && standing.get().own() == Own.WRITABLE) {
        end = ledger.now().plus(limit);
      }
      switch (next(self, standing.get(), begun)) {
        case END -> {
          return;
        }
        case ASK -> {
          begun = ask();
          if (begun.isEmpty()) {
            return;
          }
        }
        case WAIT -> {
          begun = begun.or(() -> Optional.of(standing.get().revision()));
          Thread.sleep(BEAT);
        }
      }
    }
    LOG.warn("{}: the switchover did not finish within {} s", database, limit.toSeconds());
  }

  /**
   * Decides the next step.
   *
   * @param begun the revision of the switchover that this node has requested, or at which it first
   *     saw one in progress. The local voter may learn of a requested switchover slightly later.
   */
  static Next next(NodeId self, Standing now, Optional<Revision> begun) {
    if (begun.filter(since -> since.isAbove(now.revision())).isPresent()) {
      return Next.WAIT;
    }
    return switch (now.phase()) {
      case Phase.Primary(var token, var holder, var timeline) when holder.node().equals(self) ->
          begun.isEmpty() ? Next.ASK : endIf(now.own() == Own.WRITABLE);
      case Phase.Primary(var token, var holder, var timeline) ->
          endIf(
              begun.isEmpty()
                  || now.own() == Own.FOLLOWS
                  || !now.staying().contains(holder.node()));
      case Phase.SwitchingOver switching ->
          endIf(!switching.holder().node().equals(self) && !switching.target().equals(self));
      case Phase.Revoked revoked ->
          endIf((begun.isEmpty() && !revoked.prefers(self)) || now.staying().isEmpty());
      case Phase.Granted _ -> endIf(begun.isEmpty() || now.staying().isEmpty());
      case Phase.Vacant _,
          Phase.Standby _,
          Phase.Bootstrapping _,
          Phase.Paused _,
          Phase.Resuming _ ->
          Next.END;
    };
  }

  private static Next endIf(boolean over) {
    return over ? Next.END : Next.WAIT;
  }

  private Optional<Revision> ask() {
    String by = "the daemon of " + self + ", which was told to end";
    try {
      CommandResult result =
          ledger
              .ask(new Command.Switchover(Optional.empty(), false, by), ANSWER)
              .toCompletableFuture()
              .join();
      return switch (result) {
        case CommandResult.Accepted(Revision revision) -> {
          LOG.info("{}: switching over to a standby before the daemon exits", database);
          yield Optional.of(revision);
        }
        case CommandResult.Refused(var kind, String message) -> refused(message);
        case CommandResult.Possible _ -> refused("the coordinator only did a dry run");
      };
    } catch (CompletionException unanswered) {
      return refused("the coordinator did not answer");
    }
  }

  private Optional<Revision> refused(String why) {
    LOG.warn("{}: cannot switch over before the daemon exits: {}", database, why);
    return Optional.empty();
  }
}
