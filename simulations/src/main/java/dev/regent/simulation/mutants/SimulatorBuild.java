package dev.regent.simulation.mutants;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.SortedMap;

/** The simulator, loaded with either the mutated classes or the real ones. */
final class SimulatorBuild {
  private final Class<?> bridge;

  private SimulatorBuild(Class<?> bridge) {
    this.bridge = bridge;
  }

  /** Returns the simulator with the real, unmutated classes. */
  static SimulatorBuild healthy() {
    return new SimulatorBuild(Bridge.class);
  }

  static SimulatorBuild of(SortedMap<String, byte[]> mutated) {
    try {
      MutantLoader loader = new MutantLoader(SimulatorBuild.class.getClassLoader(), mutated);
      return new SimulatorBuild(loader.loadClass(Bridge.class.getName()));
    } catch (ClassNotFoundException impossible) {
      throw new IllegalStateException("the simulator is on its own class path", impossible);
    }
  }

  /**
   * Runs the simulation with the random faults of one seed, and returns the failure, or an empty
   * string if there was none.
   */
  String seed(long seed, Finder.Seeds seeds) {
    return call(
        "seed",
        new Class<?>[] {long.class, int.class, List.class},
        seed,
        seeds.seconds(),
        seeds.trouble());
  }

  String scene(Finder.Scene scene) {
    return call("scene", new Class<?>[] {String.class}, scene.name());
  }

  private String call(String name, Class<?>[] types, Object... arguments) {
    try {
      Method method = bridge.getMethod(name, types);
      return (String) method.invoke(null, arguments);
    } catch (InvocationTargetException thrown) {
      return String.valueOf(thrown.getCause());
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException("the bridge has " + name, impossible);
    }
  }
}
