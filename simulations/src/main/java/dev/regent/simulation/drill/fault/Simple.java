package dev.regent.simulation.drill.fault;

import dev.regent.agent.linux.process.Libc;
import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;
import java.util.function.Consumer;

/**
 * A fault that consists of one or a few signals, and needs no preparation.
 *
 * @param strike injects the fault
 * @param relief heals the fault
 */
record Simple(String name, Effect effect, Consumer<Scene> strike, Consumer<Scene> relief)
    implements Fault {

  /** Kills the primary's postmaster. Its backends may or may not notice. */
  static Fault postmasterKilled() {
    return new Simple(
        "postmaster-killed",
        Effect.MOVES,
        scene -> Signals.killPostmaster(scene.primary()),
        scene -> {});
  }

  /** Kills all processes of the primary's node, which stays down until clients can write again. */
  static Fault nodeKilled() {
    return new Simple(
        "node-killed",
        Effect.MOVES,
        scene -> Signals.killNode(scene.cluster(), scene.primary().node()),
        scene -> control(scene).release());
  }

  /** Kills only the primary's daemon, which is then restarted. */
  static Fault daemonKilled() {
    return new Simple(
        "daemon-killed",
        Effect.STAYS,
        scene -> control(scene).daemon().ifPresent(Signals::kill),
        scene -> {});
  }

  /** The daemons of all nodes are killed at once, and started again. */
  static Fault daemonsKilled() {
    return new Simple(
        "daemons-killed",
        Effect.STAYS,
        scene ->
            scene
                .cluster()
                .nodes()
                .forEach(node -> scene.cluster().control(node).daemon().ifPresent(Signals::kill)),
        scene -> {});
  }

  /** Sends SIGTERM to the primary's daemon, which is then restarted. */
  static Fault daemonStopped() {
    return new Simple(
        "daemon-stopped",
        Effect.MOVES,
        scene -> control(scene).daemon().ifPresent(pid -> Libc.kill(pid, Signals.TERMINATE)),
        scene -> {});
  }

  /** Freezes the primary's postmaster and backends, so that they do not respond. */
  static Fault postgresHung() {
    return new Simple(
        "postgres-hung",
        Effect.MOVES,
        scene -> Signals.freezeAll(scene.primary()),
        scene -> Signals.thawAll(scene.primary()));
  }

  /** The witness is killed, and comes back. */
  static Fault witnessKilled() {
    return new Simple(
        "witness-killed",
        Effect.STAYS,
        scene -> Signals.killNode(scene.cluster(), scene.witness()),
        scene -> scene.cluster().control(scene.witness()).release());
  }

  /** Kills all processes of the standby's node, which is later restarted. */
  static Fault standbyKilled() {
    return new Simple(
        "standby-killed",
        Effect.STAYS,
        scene -> Signals.killNode(scene.cluster(), scene.standby().node()),
        scene -> scene.cluster().control(scene.standby().node()).release());
  }

  private static NodeControl control(Scene scene) {
    return scene.cluster().control(scene.primary().node());
  }

  @Override
  public Ready prepare(Scene scene) {
    return new Ready() {
      @Override
      public void inject() {
        strike.accept(scene);
      }

      @Override
      public void heal() {
        relief.accept(scene);
      }
    };
  }
}
