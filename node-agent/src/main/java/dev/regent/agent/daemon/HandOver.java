package dev.regent.agent.daemon;

import dev.regent.protocol.Command;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a daemon does for one database before it ends in order: if its PostgreSQL is the primary, it
 * asks for a switchover, so that nobody has to wait for the end of a lease that is renewed no more.
 *
 * <p><b>Guarantees.</b> {@link #run} returns when another node is the primary and this one's
 * PostgreSQL follows it; at once when there is nothing to hand over or nobody to take it; and
 * always within its limit.
 */
final class HandOver {
  private static final Logger LOG = LoggerFactory.getLogger(HandOver.class);
  private static final Duration ANSWER = Duration.ofSeconds(5);
  private static final Duration BEAT = Duration.ofMillis(50);

  private final DatabaseName database;
  private final NodeId self;
  private final Ledger ledger;

  HandOver(DatabaseName database, NodeId self, Ledger ledger) {
    this.database = database;
    this.self = self;
    this.ledger = ledger;
  }

  /** What this node's voter and agent know of the database, and the way to its leader. */
  interface Ledger {
    /** Empty while this node has no voter that runs. */
    Optional<Standing> standing();

    CompletionStage<CommandResult> ask(Command command, Duration limit);

    MonotonicTime now();
  }

  /** Where the database stands. */
  record Standing(Phase phase, Revision revision, Own own) {}

  /** What this node's PostgreSQL does. */
  enum Own {
    WRITABLE,
    FOLLOWS,
    NEITHER
  }

  /** What comes next. */
  enum Next {
    ASK,
    WAIT,
    END
  }

  /** Hands over what there is to hand over. */
  void run(Duration limit) throws InterruptedException {
    MonotonicTime end = ledger.now().plus(limit);
    Optional<Revision> begun = Optional.empty();
    while (ledger.now().isBefore(end)) {
      Optional<Standing> standing = ledger.standing();
      if (standing.isEmpty()) {
        return;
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
    LOG.warn("{}: not handed over within {}; the daemon ends nevertheless", database, limit);
  }

  /**
   * The next step.
   *
   * @param begun the revision at which a switchover away from this node began; the node's own voter
   *     may hear of it a little later
   */
  static Next next(NodeId self, Standing now, Optional<Revision> begun) {
    if (begun.filter(since -> since.isAbove(now.revision())).isPresent()) {
      return Next.WAIT;
    }
    return switch (now.phase()) {
      case Phase.Primary(var token, var holder, var timeline) when holder.node().equals(self) ->
          begun.isEmpty() ? Next.ASK : endIf(now.own() == Own.WRITABLE);
      case Phase.Primary _ -> endIf(begun.isEmpty() || now.own() == Own.FOLLOWS);
      case Phase.SwitchingOver switching -> endIf(!switching.holder().node().equals(self));
      case Phase.Revoked _, Phase.Granted _ -> endIf(begun.isEmpty());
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
          LOG.info("{}: hands over to a standby before the daemon ends", database);
          yield Optional.of(revision);
        }
        case CommandResult.Refused(var kind, String message) -> nobody(message);
        case CommandResult.Possible _ -> nobody("the leader only tried it");
      };
    } catch (CompletionException unanswered) {
      return nobody(String.valueOf(unanswered.getCause()));
    }
  }

  private Optional<Revision> nobody(String why) {
    LOG.warn(
        "{}: not handed over; PostgreSQL goes on until the lease ends, unless a daemon is back: {}",
        database,
        why);
    return Optional.empty();
  }
}
