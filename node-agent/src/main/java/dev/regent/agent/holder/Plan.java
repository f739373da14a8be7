package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Observation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.state.Promotion;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the next job, an operation such as a start or a promotion, that brings PostgreSQL closer
 * to the state that the Instruction requests. The choice is based on the last probe of the server.
 * A fencing token is dead once this node has released its lease or has been fenced. Under a dead
 * token, the only goal is a server in recovery (V7).
 */
final class Plan {
  /**
   * If more WAL than this is waiting to be replayed, it is replayed in a separate job before the
   * promotion starts. That job can be canceled, whereas only a kill can interrupt a promotion.
   */
  static final long MUCH_TO_REPLAY_BYTES = 64L << 20;

  private Plan() {}

  static Optional<Job> next(AgentTurn turn) {
    if (turn.desired().isEmpty()) {
      return withoutOrder(turn);
    }
    return UpgradeSteps.next(turn).or(() -> toward(turn));
  }

  private static Optional<Job> toward(AgentTurn turn) {
    return switch (turn.desired().orElseThrow()) {
      case Desired.Holding holding when turn.lease().isDead(holding.token()) -> inRecovery(turn);
      case Desired.Observe observe -> inRecovery(turn);
      case Desired.Bootstrap bootstrap ->
          turn.status() == PostgresStatus.ABSENT
              ? Optional.of(new Job.Bootstrap())
              : inRecovery(turn);
      case Desired.Lead lead -> lead(turn, lead);
      case Desired.Serve serve -> serve(turn, serve);
      case Desired.HandOff handOff -> handOff(turn, handOff);
      case Desired.Yield yield -> stand(turn);
      case Desired.Stand stand -> stand(turn);
      case Desired.Follow follow when !isKnown(turn, follow) -> inRecovery(turn);
      case Desired.Follow follow -> followPrimary(turn, follow);
      case Desired.Pause pause -> Optional.empty();
      case Desired.Resume resume -> Optional.empty();
      case Desired.Retire retire -> retire(turn);
      case Desired.Rest rest -> rest(turn);
    };
  }

  /** In maintenance mode, the agent only makes sure that the server is not a second primary. */
  private static Optional<Job> rest(AgentTurn turn) {
    return turn.status().isOutOfRecovery() ? Optional.of(new Job.Kill()) : Optional.empty();
  }

  /**
   * Chooses a job while the leader has sent no Instruction. A running server is left to its guard.
   * A stopped server is started in recovery, which is harmless (H1) and reveals the node's WAL
   * position.
   */
  private static Optional<Job> withoutOrder(AgentTurn turn) {
    return turn.status() == PostgresStatus.STOPPED
        ? Optional.of(new Job.Start())
        : Optional.empty();
  }

  /** Stops the server of a node that is no longer a member (M10). */
  private static Optional<Job> retire(AgentTurn turn) {
    return switch (turn.status()) {
      case ABSENT, STOPPED -> Optional.empty();
      case DYING, STARTING, STANDBY, PRIMARY, STALLED, UNRESPONSIVE -> Optional.of(new Job.Kill());
    };
  }

  static Optional<Job.Upstream> standby(AgentTurn turn, NodeId node, Job.Upstream primary) {
    return Optional.of(node)
        .filter(other -> !other.equals(primary.node()))
        .flatMap(other -> turn.setup().database().dataNode(other))
        .map(data ->
            new Job.Upstream(
                data.node(),
                data.endpoint(),
                primary.systemId(),
                primary.timeline(),
                primary.promotedAt()));
  }

  /**
   * Keeps the server unwritable (H1). A stopped server is started in recovery. A server is killed
   * if it is out of recovery, dying or hung, or if a promotion may be under way.
   */
  private static Optional<Job> inRecovery(AgentTurn turn) {
    return switch (turn.status()) {
      case STOPPED -> Optional.of(new Job.Start());
      case DYING, PRIMARY, STALLED -> Optional.of(new Job.Kill());
      case UNRESPONSIVE -> Planner.isHung(turn) ? Optional.of(new Job.Kill()) : Optional.empty();
      // An unconfirmed promotion may still take effect, and only a stop prevents that (V4).
      case STANDBY -> turn.work().promoting() ? Optional.of(new Job.Kill()) : Optional.empty();
      case ABSENT, STARTING -> Optional.empty();
    };
  }

  private static Optional<Job> lead(AgentTurn turn, Desired.Lead lead) {
    return switch (turn.status()) {
      case STOPPED -> Optional.of(new Job.Start());
      case DYING -> Optional.of(new Job.Kill());
      case UNRESPONSIVE -> Planner.isHung(turn) ? Optional.of(new Job.Kill()) : Optional.empty();
      case STANDBY -> hasMuchToReplay(turn) ? Optional.of(new Job.Replay()) : promotion(turn, lead);
      case PRIMARY -> promotion(turn, lead);
      case ABSENT, STARTING, STALLED -> Optional.empty();
    };
  }

  private static boolean hasMuchToReplay(AgentTurn turn) {
    return turn.facts()
        .observed()
        .filter(seen -> seen.postgres().unreplayed() > MUCH_TO_REPLAY_BYTES)
        .isPresent();
  }

  /** Promotes only once, so that a directory that has gone back begins no timeline twice (S5). */
  private static Optional<Job> promotion(AgentTurn turn, Desired.Lead lead) {
    if (!turn.lease().isLive(lead.token(), turn.now()) || isPromoted(turn, lead)) {
      return Optional.empty();
    }
    return Optional.of(
        new Job.Promote(
            lead.token(),
            lead.timeline(),
            lead.rule(),
            lead.ownTimeline(),
            lead.lossAccepted().isPresent()));
  }

  private static boolean isPromoted(AgentTurn turn, Desired.Lead lead) {
    return turn.facts()
        .promoted()
        .filter(
            done -> done.token().equals(lead.token()) && done.timeline().equals(lead.timeline()))
        .isPresent();
  }

  private static Optional<Job> serve(AgentTurn turn, Desired.Serve serve) {
    if (turn.status() == PostgresStatus.DYING) {
      return Optional.of(new Job.Kill());
    }
    boolean works =
        turn.status() == PostgresStatus.PRIMARY && turn.lease().isLive(serve.token(), turn.now());
    if (!works) {
      return Optional.empty();
    }
    if (!isInForce(turn, serve)) {
      return Optional.of(new Job.ApplySync(turn.obeyed(), serve.rule(), opensAtOnce(turn, serve)));
    }
    return TaskJobs.ofPrimary(turn).or(() -> open(turn, serve));
  }

  /**
   * Returns whether the job that sets {@code synchronous_standby_names} may also admit clients,
   * because no standby has to confirm the end of recovery first (R6). After a failed job, the two
   * get separate reloads, so that an error in pg_hba.conf does not keep the setting from being
   * applied.
   */
  private static boolean opensAtOnce(AgentTurn turn, Desired.Serve serve) {
    return serve.sync().isAlone()
        && !turn.facts().observed().orElseThrow().acceptsClients()
        && turn.work().failures() == 0
        && TaskJobs.ofPrimary(turn).isEmpty();
  }

  /**
   * Returns whether the Instruction's {@link SyncRule}, the value of {@code
   * synchronous_standby_names}, is known to be in force.
   *
   * <p>In two cases, the leader may be waiting for a fresh WAL position that was read with the rule
   * in force. The job that applies the rule reads that position, so the job must have run under the
   * current revision, even if the rule is unchanged. In the first case, the ledger's synchronous
   * set does not match the rule yet (S1). In the second, the rule waits for no standby, and the
   * ledger may be about to record that commits are no longer synchronous (M12).
   */
  static boolean isInForce(AgentTurn turn, Desired.Serve serve) {
    boolean planned =
        serve.rule().equals(SyncRule.NONE) || !serve.rule().equals(serve.sync().rule());
    return turn.facts()
        .sync()
        .filter(sync -> sync.rule().equals(serve.rule()))
        .filter(sync -> !planned || sync.revision().compareTo(turn.obeyed()) >= 0)
        .isPresent();
  }

  /**
   * Admits clients once enough synchronous standbys have flushed WAL up to where this server's
   * recovery ended (R6); the required number may be zero. Then adds the VIP and orders a
   * checkpoint.
   */
  private static Optional<Job> open(AgentTurn turn, Desired.Serve serve) {
    Observation seen = turn.facts().observed().orElseThrow();
    if (seen.acceptsClients()) {
      if (!VipRules.isHeld(turn)) {
        VipRules.hold(turn);
      }
      return checkpointOnce(turn, serve.token());
    }
    long confirmed =
        seen.postgres().walSenders().stream()
            .filter(sender -> serve.sync().contains(sender.node()))
            .filter(sender -> sender.flushed().isAtLeast(serve.endOfRecovery()))
            .map(PostgresView.WalSender::node)
            .distinct()
            .count();
    return confirmed >= serve.sync().confirmations()
        ? Optional.of(new Job.Open())
        : Optional.empty();
  }

  /**
   * Orders one checkpoint after the promotion. A rewind of the former primary needs that
   * checkpoint, and starting it now lets it run while the former primary is still recovering.
   */
  private static Optional<Job> checkpointOnce(AgentTurn turn, Token token) {
    boolean pending =
        turn.facts().promoted().filter(done -> done.token().equals(token)).isPresent()
            && turn.checkpointed().filter(token::equals).isEmpty();
    return pending ? Optional.of(new Job.Checkpoint(true)) : Optional.empty();
  }

  private static Optional<Job> handOff(AgentTurn turn, Desired.HandOff handOff) {
    boolean stopped =
        turn.facts().stopped().filter(stop -> stop.token().equals(handOff.token())).isPresent();
    boolean failed =
        turn.facts()
            .problem()
            .filter(problem -> problem.revision().equals(turn.obeyed()))
            .isPresent();
    return switch (turn.status()) {
      case DYING -> Optional.of(new Job.Kill());
      // If the daemon died after the stop, the job runs again and reads the final WAL position from
      // the control file.
      case PRIMARY, STOPPED ->
          stopped || failed ? Optional.empty() : Optional.of(stop(turn, handOff));
      case ABSENT, STANDBY, STARTING, STALLED, UNRESPONSIVE -> Optional.empty();
    };
  }

  private static Job stop(AgentTurn turn, Desired.HandOff handOff) {
    return new Job.StopForSwitchover(
        handOff.target(),
        turn.setup().database().timings().switchoverStopTimeout(),
        handOff.immediateOnBound(),
        turn.order()
            .flatMap(Instruction::upgrade)
            .filter(upgrade -> upgrade.isUndecided() && upgrade.online().isPresent())
            .isPresent(),
        turn.setup().database().site().stream()
            .flatMap(site -> site.otherNodes().stream())
            .anyMatch(other -> other.node().equals(handOff.target())));
  }

  /**
   * Keeps the server in recovery while there is no primary, with its WAL receiver durably
   * disconnected (S2; see {@link Job.Cut}). Disconnecting need not wait until the leader asks for
   * the node's WAL position, because no standby should follow a revoked primary. A pending step of
   * a point-in-time restore comes first, because it can replace the data directory, and the node
   * must report the position of the directory that the ledger expects (B3, B4).
   */
  private static Optional<Job> stand(AgentTurn turn) {
    Optional<NodeTask> restore =
        TaskJobs.task(turn)
            .filter(NodeTask::isOfRestore)
            .filter(task ->
                task.kind() != NodeTask.Kind.ARCHIVE_LAST_WAL
                    || turn.status() == PostgresStatus.PRIMARY);
    if (restore.isPresent()) {
      return Optional.of(new Job.RestoreStep(restore.get().ordered(), restore.get().kind()));
    }
    boolean mayCut = turn.status() == PostgresStatus.STANDBY && !turn.work().promoting();
    if (mayCut && isCut(turn)) {
      return fetch(turn);
    }
    boolean closes =
        turn.desired().orElseThrow() instanceof Desired.Stand stand
            && stand.successor().isPresent();
    return mayCut ? Optional.of(new Job.Cut(turn.obeyed(), closes)) : inRecovery(turn);
  }

  /**
   * Returns the job that fetches the WAL that the witness has stored, if a fetch is due. The node
   * reports its WAL position to the leader before it fetches, so that an operator can still promote
   * it if the witness's WAL is lost.
   */
  private static Optional<Job> fetch(AgentTurn turn) {
    boolean isDue =
        turn.facts()
            .cut()
            .filter(cut -> cut.revision().equals(turn.obeyed()) && cut.fetched().isEmpty())
            .isPresent();
    return turn.order()
        .flatMap(Instruction::witness)
        .filter(witness -> isDue && witness.counted().isPresent())
        .map(witness ->
            new Job.FetchWal(
                turn.obeyed(), witness, turn.desired().orElseThrow() instanceof Desired.Yield));
  }

  /**
   * Returns whether the WAL receiver is durably disconnected. A disconnection at any revision is
   * enough until the leader asks for the node's WAL position. It must then have been made at the
   * revision that the request names.
   */
  private static boolean isCut(AgentTurn turn) {
    Optional<Revision> cut = turn.facts().observed().orElseThrow().cut();
    return turn.request()
        .map(asked -> cut.equals(Optional.of(asked.request().revision())))
        .orElse(cut.isPresent());
  }

  private static Optional<Job> followPrimary(AgentTurn turn, Desired.Follow follow) {
    boolean mayWrite =
        turn.status().isOutOfRecovery()
            || turn.status() == PostgresStatus.DYING
            || turn.work().promoting();
    if (mayWrite) {
      return Optional.of(new Job.Kill());
    }
    if (turn.status() == PostgresStatus.UNRESPONSIVE) {
      return Planner.isHung(turn) ? Optional.of(new Job.Kill()) : Optional.empty();
    }
    Job.Follow job = follow(turn, follow);
    Optional<Job> task = TaskJobs.ofStandby(turn, job);
    if (task.isPresent()) {
      return task;
    }
    boolean settled =
        turn.facts().followed().filter(job::hasSameGoalAs).isPresent()
            && (isStreaming(turn, follow) || appliesFirst(turn));
    return settled ? Optional.empty() : Optional.of(job);
  }

  private static boolean isStreaming(AgentTurn turn, Desired.Follow follow) {
    return turn.facts()
        .observed()
        .flatMap(seen -> seen.postgres().receiver())
        .filter(receiver ->
            receiver.streaming() && receiver.timeline().equals(follow.primary().timeline()))
        .isPresent();
  }

  private static boolean appliesFirst(AgentTurn turn) {
    return turn.facts().observed().filter(Observation::appliesFirst).isPresent();
  }

  /**
   * Returns whether this node knows the primary's address. The addresses of the other site come
   * only from this node's configuration file.
   */
  static boolean isKnown(AgentTurn turn, Desired.Follow follow) {
    return turn.setup().database().server(follow.primary().node()).isPresent();
  }

  static Job.Follow follow(AgentTurn turn, Desired.Follow follow) {
    Promotion primary = follow.primary();
    Job.Upstream upstream =
        new Job.Upstream(
            primary.node(),
            turn.setup().database().server(primary.node()).orElseThrow().endpoint(),
            follow.systemId(),
            primary.timeline(),
            primary.endOfRecovery());
    return new Job.Follow(
        upstream,
        follow.remedy(),
        follow.readers(),
        follow.through().flatMap(node -> standby(turn, node, upstream)),
        turn.setup().database().dataNode(primary.node()).isEmpty(),
        follow.nearby().orElse(List.of()).stream()
            .flatMap(node -> standby(turn, node, upstream).stream())
            .toList());
  }
}
