package dev.regent.simulation.script;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.checks.AdviceFollower;
import dev.regent.simulation.checks.WorldChecks;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.SplitMix;
import dev.regent.simulation.world.base.WorldProbe;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The simulation of one seed in which a machine or its data never comes back (I14). The loss
 * strikes in a chosen phase, amid operations and random faults. Everything else is then repaired,
 * and an operator does only what the status advises. A primary must serve again if a majority and a
 * complete copy of the data are left.
 */
public final class LastingLoss implements WorldProbe {
  private static final long BOUND = 150 * Nanos.SECOND;
  private static final long BETWEEN_LOOKS = 15 * Nanos.SECOND;
  private static final int LINES = 120;

  /** The phases in which the loss strikes, each with the faults that lead to it. */
  private static final List<Aim> AIMS =
      List.of(
          new Aim(Phase.Paused.class, List.of(FaultKind.PAUSE)),
          new Aim(Phase.Paused.class, List.of(FaultKind.STOP)),
          new Aim(Phase.Resuming.class, List.of(FaultKind.PAUSE, FaultKind.STOP)),
          new Aim(Phase.Primary.class, List.of(FaultKind.STOP, FaultKind.SET_MODE)),
          new Aim(Phase.SwitchingOver.class, List.of(FaultKind.SWITCHOVER)),
          new Aim(Phase.Revoked.class, List.of(FaultKind.FAILOVER, FaultKind.SWITCHOVER)),
          new Aim(Phase.Granted.class, List.of(FaultKind.FAILOVER, FaultKind.KILL_POSTMASTER)),
          new Aim(Phase.Revoked.class, List.of(FaultKind.RESTORE)),
          new Aim(Phase.Granted.class, List.of(FaultKind.RESTORE)),
          new Aim(Phase.SwitchingOver.class, List.of(FaultKind.UPGRADE)),
          new Aim(Phase.Revoked.class, List.of(FaultKind.UPGRADE)),
          new Aim(Phase.Granted.class, List.of(FaultKind.UPGRADE)),
          new Aim(Phase.SwitchingOver.class, List.of(FaultKind.ONLINE_UPGRADE)),
          new Aim(Phase.Revoked.class, List.of(FaultKind.ONLINE_UPGRADE)),
          new Aim(Phase.Paused.class, List.of(FaultKind.ONLINE_UPGRADE, FaultKind.STOP)),
          new Aim(Phase.Paused.class, List.of(FaultKind.STOP, FaultKind.PROMOTE_BY_HAND)),
          new Aim(Phase.Resuming.class, List.of(FaultKind.STOP, FaultKind.ROLLBACK)));

  private final World world;
  private final WorldChecks checks;
  private final SplitMix random;
  private final Aim aim;
  private final AdviceFollower operator;
  private boolean isInPhase;
  private String loss = "nothing is lost yet";

  private record Aim(Class<? extends Phase> phase, List<FaultKind> kinds) {}

  /**
   * The result of a run.
   *
   * @param loss what was lost, and in which phase
   * @param commands the advised commands that the operator gave
   * @param serves whether a primary served in the end
   */
  public record Outcome(
      Optional<String> failure, String loss, List<String> commands, boolean serves) {}

  private LastingLoss(long seed) {
    this.world = new World(Variants.of(seed));
    this.checks = WorldChecks.over(world);
    this.random = new SplitMix(seed * 41 + 3);
    this.aim = AIMS.get((int) (seed % AIMS.size()));
    this.operator = new AdviceFollower(world);
  }

  public static Outcome ofSeed(long seed) {
    LastingLoss run = new LastingLoss(seed);
    try {
      run.reachThePhase();
      run.lose();
      boolean serves = run.followAdvice();
      return run.outcome(
          Optional.of("I14: no primary serves; " + run.operator.lastStatus())
              .filter(_ -> !serves && run.hasMajorityAndCopy()),
          serves);
    } catch (RuntimeException broken) {
      return run.outcome(Optional.of(broken.toString()), false);
    }
  }

  @Override
  public void stored(NodeId node, JournalEvent event) {
    isInPhase |=
        event instanceof JournalEvent.EntryAccepted(var entry)
            && aim.phase().isInstance(entry.state().phase());
  }

  private void reachThePhase() {
    List<FaultKind> kinds = new ArrayList<>(aim.kinds());
    if (random.percent(30)) {
      kinds.add(FaultKind.WITNESS_WAL);
    }
    if (random.percent(40)) {
      List<FaultKind> others = new Chaos(world, random).kinds();
      kinds.addAll(others.subList(0, Math.min(others.size(), 1)));
      kinds.add(random.oneOf(others));
    }
    Chaos chaos = new Chaos(world, random, kinds);
    world.start();
    world.run(8 * Nanos.SECOND);
    chaos.begin();
    world.run(random.between(0, 15 * Nanos.SECOND));
    world.watch(this);
    long end = world.now() + 60 * Nanos.SECOND;
    while (!isInPhase && world.step(end)) {
      // Each call of step runs one event and the checks.
    }
    world.run(
        random.between(0, random.oneOf(List.of(Nanos.MILLI, 50 * Nanos.MILLI, 6 * Nanos.SECOND))));
    chaos.stop();
  }

  /** Takes a machine or its data away. Sometimes the others lose their power for a moment too. */
  private void lose() {
    DatabaseState state = checks.ledger().newest().orElseThrow().state();
    Node primary = world.node(state.lastPromoted().orElseThrow().node());
    Node lost = random.percent(60) ? primary : random.oneOf(world.nodes());
    boolean onlyData = lost.postgres().isPresent() && random.percent(25);
    loss =
        "%s of %s in %s"
            .formatted(
                onlyData ? "data" : "machine",
                lost == primary ? "the primary" : "another node",
                state.phase().getClass().getSimpleName());
    world.sim().trace().news(lost.id(), "is lost:", loss);
    List<Node> off = random.percent(40) ? world.nodes() : List.of(lost);
    off.forEach(Node::powerOff);
    lost.postgres().filter(_ -> onlyData).ifPresent(Postgres::loseDisk);
    Repairs.mend(world, world.nodes().stream().filter(node -> onlyData || node != lost).toList());
  }

  /** Returns whether a primary of the ledger acknowledges writes within the bound. */
  private boolean followAdvice() {
    long end = world.now() + BOUND;
    int lost = checks.rows().lost();
    while (world.now() < end) {
      for (long waited = 0; waited < BETWEEN_LOOKS; waited += Nanos.SECOND) {
        world.nodes().forEach(Node::startDaemon);
        world.run(Nanos.SECOND);
        if (isServing()) {
          checks.rows().atTheEnd();
          if (checks.rows().lost() > lost
              && operator.given().toString().contains("--accept-data-loss")) {
            throw new Violation("I14: the advice has lost rows although a complete copy was left");
          }
          return true;
        }
      }
      operator.act(hasMajorityAndCopy());
    }
    return false;
  }

  private boolean isServing() {
    return world.now() - world.lastAcknowledged() < 200 * Nanos.MILLI
        && world.database().filter(state -> state.phase() instanceof Phase.Primary).isPresent();
  }

  private boolean hasMajorityAndCopy() {
    DatabaseState state = checks.ledger().newest().orElseThrow().state();
    return state.voters().isMajority((Voter voter) -> votes(world.node(voter.node())))
        && Convergence.dataNodes(world, state).stream()
            .filter(node -> world.node(node).isPowered())
            .anyMatch(node -> checks.rows().isComplete(world.server(node)));
  }

  private static boolean votes(Node node) {
    return node.isPowered() && node.disk().recovered().isVoter();
  }

  private Outcome outcome(Optional<String> failure, boolean serves) {
    return new Outcome(
        failure.map(what ->
            "seed %d, loss of the %s, commands %s, at %s: %s%n%s"
                .formatted(
                    world.settings().seed(),
                    loss,
                    operator.given(),
                    Nanos.text(world.now()),
                    what,
                    world.sim().trace().text(LINES))),
        loss,
        operator.given(),
        serves);
  }
}
