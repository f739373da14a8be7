package dev.regent.simulation.mutants;

import dev.regent.simulation.script.FaultKind;
import dev.regent.simulation.script.Trial;
import dev.regent.simulation.script.Variants;
import dev.regent.simulation.world.base.Nanos;
import java.util.List;

/**
 * The entry point into the classes of a {@link MutantLoader}. It is called by reflection and uses
 * only JDK types, because the loader has its own copies of Regent's types. Both methods return the
 * first line of the failure, or an empty string if nothing failed.
 */
public final class Bridge {
  static final String SCENES = "dev.regent.simulation.mutants.scene.";

  private Bridge() {}

  /** Runs one seed. */
  public static String seed(long seed, int seconds, List<String> trouble) {
    List<FaultKind> kinds = trouble.stream().map(FaultKind::valueOf).toList();
    return firstLine(
        Trial.run(Variants.of(seed), seconds * Nanos.SECOND, kinds).failure().orElse(""));
  }

  /** Plays one scene. */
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
