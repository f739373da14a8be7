package dev.regent.simulation.drill.fault;

import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Kills all three nodes, and then starts each one as soon as the previous one answers.
 *
 * @param order the order in which the nodes are started
 */
record AllRestarted(List<Part> order) implements Fault {
  private static final Duration START_LIMIT = Duration.ofSeconds(30);

  /** Returns a variant for each possible order. */
  static List<Fault> inEachOrder() {
    List<Part> parts = List.of(Part.values());
    return parts.stream()
        .flatMap(first ->
            parts.stream()
                .filter(second -> second != first)
                .<Fault>map(second -> new AllRestarted(orderOf(first, second))))
        .toList();
  }

  private static List<Part> orderOf(Part first, Part second) {
    Part third =
        List.of(Part.values()).stream()
            .filter(part -> part != first && part != second)
            .findFirst()
            .orElseThrow();
    return List.of(first, second, third);
  }

  @Override
  public String name() {
    return "all-restarted";
  }

  @Override
  public String variant() {
    return order.stream().map(Part::letter).collect(Collectors.joining());
  }

  @Override
  public Effect effect() {
    return Effect.DOWN;
  }

  @Override
  public Ready prepare(Scene scene) {
    return new Ready() {
      @Override
      public void inject() {
        // Disable the automatic restart on all nodes first, so that no daemon is restarted while
        // the next node is killed.
        scene.cluster().nodes().forEach(node -> scene.cluster().control(node).hold());
        scene.cluster().nodes().forEach(node -> Signals.killNode(scene.cluster(), node));
      }

      @Override
      public void heal() {
        for (Part part : order) {
          NodeControl control = scene.cluster().control(part.in(scene));
          control.release();
          Await.until(START_LIMIT, part + " answers", control::isAnswering);
        }
      }
    };
  }
}
