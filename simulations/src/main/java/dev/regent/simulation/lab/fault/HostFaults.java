package dev.regent.simulation.lab.fault;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.faults.HostCommands;
import dev.regent.simulation.harness.faults.HostOperation;
import dev.regent.simulation.harness.faults.LabStep;
import dev.regent.simulation.harness.hosts.Direction;
import dev.regent.simulation.harness.hosts.Traffic;
import dev.regent.simulation.harness.os.Await;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Faults of real hosts that the simulator does not model, or does not distinguish from others. They
 * are run and judged like those of {@code regent demo --drill}.
 */
public final class HostFaults {
  private static final int FLAPS = 10;
  private static final Duration FLAP = Duration.ofMillis(500);

  private HostFaults() {}

  /** An action that injects or heals a fault. */
  private interface Act {
    void on(HostCommands commands, Scene scene) throws SQLException;
  }

  /** The definition of a fault, which is not yet bound to a lab's commands. */
  private record Plan(String name, Fault.Effect effect, Act strike, Act relief) {}

  private static final List<Plan> ALL =
      List.of(
          on(
              "cable-pulled",
              Fault.Effect.MOVES,
              HostOperation.PULL_CABLE,
              HostOperation.PLUG_CABLE),
          on(
              "node-powered-off",
              Fault.Effect.MOVES,
              HostOperation.POWER_OFF,
              HostOperation.POWER_ON),
          on("node-frozen", Fault.Effect.MOVES, HostOperation.FREEZE, HostOperation.WAKE),
          on(
              "guard-killed",
              Fault.Effect.EITHER,
              HostOperation.KILL_GUARD,
              HostOperation.START_DAEMON),
          on(
              "backend-killed",
              Fault.Effect.EITHER,
              HostOperation.KILL_BACKEND,
              HostOperation.START_DAEMON),
          cut("silent-drop", Fault.Effect.MOVES, scene -> around(scene, true)),
          cut("one-way-drop", Fault.Effect.MOVES, scene -> around(scene, false)),
          cut("data-nodes-apart", Fault.Effect.EITHER, HostFaults::betweenDataNodes),
          cut("primary-witness-apart", Fault.Effect.STAYS, HostFaults::toWitness),
          new Plan(
              "witness-powered-off",
              Fault.Effect.STAYS,
              (commands, scene) ->
                  commands.perform(new LabStep.Hurt(scene.witness(), HostOperation.POWER_OFF)),
              (commands, scene) ->
                  commands.perform(new LabStep.Hurt(scene.witness(), HostOperation.POWER_ON))),
          new Plan(
              "receiver-killed",
              Fault.Effect.STAYS,
              (commands, scene) ->
                  commands.perform(
                      new LabStep.Hurt(scene.standby().node(), HostOperation.KILL_RECEIVER)),
              (commands, scene) -> {}),
          new Plan(
              "cable-flapping",
              Fault.Effect.EITHER,
              HostFaults::flap,
              (commands, scene) ->
                  commands.perform(new LabStep.Hurt(primary(scene), HostOperation.PLUG_CABLE))));

  /** Returns the names of the faults, none of which is the name of a scenario. */
  public static List<String> names() {
    return Stream.concat(
            ALL.stream().map(Plan::name), Stream.of(ConnectionsExhausted.NAME, DiskFull.NAME))
        .toList();
  }

  /** Returns whether the fault needs a lab with small disks. */
  static boolean fillsDisks(String name) {
    return name.equals(DiskFull.NAME);
  }

  static Fault named(String name, HostCommands commands) {
    return ALL.stream()
        .filter(plan -> plan.name().equals(name))
        .<Fault>map(plan -> new HostFault(plan, commands))
        .findFirst()
        .orElseGet(() -> fillsDisks(name) ? new DiskFull() : new ConnectionsExhausted());
  }

  private static Plan on(
      String name, Fault.Effect effect, HostOperation strike, HostOperation relief) {
    return new Plan(
        name,
        effect,
        (commands, scene) -> commands.perform(new LabStep.Hurt(primary(scene), strike)),
        (commands, scene) -> commands.perform(new LabStep.Hurt(primary(scene), relief)));
  }

  /** Selects the links between nodes on which a fault drops packets, each with its direction. */
  private interface Ways {
    List<Direction> of(Scene scene);
  }

  private static Plan cut(String name, Fault.Effect effect, Ways ways) {
    return new Plan(
        name,
        effect,
        (commands, scene) -> commands.perform(new LabStep.Cut(ways.of(scene), Traffic.ALL)),
        (commands, scene) -> commands.perform(new LabStep.Heal()));
  }

  private static NodeId primary(Scene scene) {
    return scene.primary().node();
  }

  /**
   * Returns the links from the primary to all other nodes, and also their reverse directions if
   * {@code back} is true.
   */
  private static List<Direction> around(Scene scene, boolean back) {
    String primary = primary(scene).name();
    return scene.cluster().nodes().stream()
        .map(NodeId::name)
        .filter(other -> !other.equals(primary))
        .flatMap(other ->
            back
                ? Direction.both(primary, other).stream()
                : Stream.of(new Direction(primary, other)))
        .toList();
  }

  private static List<Direction> betweenDataNodes(Scene scene) {
    return Direction.both(primary(scene).name(), scene.standby().node().name());
  }

  private static List<Direction> toWitness(Scene scene) {
    return Direction.both(primary(scene).name(), scene.witness().name());
  }

  private static void flap(HostCommands commands, Scene scene) {
    for (int flap = 0; flap < FLAPS; flap++) {
      HostOperation operation = flap % 2 == 0 ? HostOperation.PULL_CABLE : HostOperation.PLUG_CABLE;
      commands.perform(new LabStep.Hurt(primary(scene), operation));
      Await.pass(FLAP);
    }
  }

  private record HostFault(Plan plan, HostCommands commands) implements Fault {
    @Override
    public String name() {
      return plan.name();
    }

    @Override
    public Effect effect() {
      return plan.effect();
    }

    @Override
    public Ready prepare(Scene scene) {
      return new Ready() {
        @Override
        public void inject() throws SQLException {
          plan.strike().on(commands, scene);
        }

        @Override
        public void heal() throws SQLException {
          plan.relief().on(commands, scene);
        }
      };
    }
  }
}
