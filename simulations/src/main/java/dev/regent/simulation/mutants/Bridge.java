package dev.regent.simulation.mutants;

import dev.regent.simulation.script.FaultKind;
import dev.regent.simulation.script.Trial;
import dev.regent.simulation.script.Variants;
import dev.regent.simulation.world.base.Nanos;
import java.util.List;

/**
 * Runs the simulator inside a {@link MutantLoader}, the class loader whose classes contain a
 * deliberate bug. This class is called by reflection and its methods use only JDK types, because
 * the loader has its own copies of Regent's types. Both methods return the first line of the
 * failure, or an empty string if nothing failed.
 */
public final class Bridge {
  static final String SCENES = "dev.regent.simulation.mutants.scene.";

  private Bridge() {}

  /**
   * Runs one simulation with the random faults of this seed.
   *
   * @param seconds the virtual time during which faults are injected
   * @param trouble the names of the kinds of faults; if it is empty, the seed chooses them
   */
  public static String seed(long seed, int seconds, List<String> trouble) {
    List<FaultKind> kinds = trouble.stream().map(FaultKind::valueOf).toList();
    return firstLine(
        Trial.run(Variants.of(seed), seconds * Nanos.SECOND, kinds).failure().orElse(""));
  }

  /** Runs one scripted simulation. {@code name} is its class, relative to {@link #SCENES}. */
  public static String scene(String name) throws ReflectiveOperationException {
    Directed scene =
        Class.forName(SCENES + name)
            .asSubclass(Directed.class)
            .getDeclaredConstructor()
            .newInstance();
    try {
      scene.play();
      return "";
    } catch (RuntimeException | AssertionError broken) {
      return firstLine(broken.toString());
    }
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }
}
