package dev.regent.simulation.mutants;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;

/**
 * Compiles mutants (deliberate bugs) in parallel, and tries to detect each in the way that its
 * {@link Finder} specifies: by random simulations, one for each seed, or by a scripted simulation,
 * called a scene.
 *
 * <p>The same sources give the same verdicts, apart from the measured durations.
 */
public final class MutantRunner {
  private final Path root;
  private final MemoryCompiler compiler;
  private final SimulatorBuild healthy = SimulatorBuild.healthy();
  private final ConcurrentMap<String, String> healthyScenes = new ConcurrentHashMap<>();

  /**
   * Creates a runner for one checkout.
   *
   * @param root the root of the repository, whose sources are mutated in memory
   */
  public MutantRunner(Path root) {
    this.root = root;
    this.compiler = new MemoryCompiler(System.getProperty("java.class.path"));
  }

  /**
   * Judges all mutants, and passes each verdict to the consumer when it is ready, one at a time.
   */
  public List<MutantVerdict> run(List<Mutant> mutants, Consumer<MutantVerdict> each) {
    return mutants.parallelStream().map(mutant -> told(judge(mutant), each)).toList();
  }

  private synchronized MutantVerdict told(MutantVerdict verdict, Consumer<MutantVerdict> each) {
    each.accept(verdict);
    return verdict;
  }

  /** Judges one mutant. */
  public MutantVerdict judge(Mutant mutant) {
    long began = System.nanoTime();
    Tried tried =
        switch (SourcePatch.in(mutant, root)) {
          case SourcePatch.Planted.Misfit misfit -> Tried.unfit(misfit.why());
          case SourcePatch.Planted.Source source -> compile(mutant, source.text());
        };
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    return new MutantVerdict(mutant, tried.outcome(), tried.seeds(), took);
  }

  /** An outcome, and how many seeds it took. */
  private record Tried(MutantVerdict.Outcome outcome, int seeds) {
    static Tried unfit(String why) {
      return new Tried(new MutantVerdict.Outcome.Unfit(why), 0);
    }
  }

  private Tried compile(Mutant mutant, String source) {
    return switch (compiler.compile(mutant.className(), source)) {
      case MemoryCompiler.Outcome.Errors errors ->
          Tried.unfit("does not compile: " + errors.text());
      case MemoryCompiler.Outcome.Classes classes ->
          search(mutant.finder(), SimulatorBuild.of(classes.byName()));
    };
  }

  private Tried search(Finder finder, SimulatorBuild mutated) {
    return switch (finder) {
      case Finder.Seeds seeds -> fuzz(seeds, mutated);
      case Finder.Scene scene -> play(scene, mutated);
    };
  }

  private static Tried fuzz(Finder.Seeds seeds, SimulatorBuild mutated) {
    for (int run = 1; run <= seeds.count(); run++) {
      long seed = seeds.first() + run - 1;
      String failure = mutated.seed(seed, seeds);
      if (!failure.isEmpty()) {
        return new Tried(
            new MutantVerdict.Outcome.Found("seed " + seed + ", " + seeds, failure), run);
      }
    }
    return new Tried(new MutantVerdict.Outcome.Survived(), seeds.count());
  }

  /**
   * Plays a scene without the mutant and then with it. The first run is needed because a scene that
   * always fails proves nothing.
   */
  private Tried play(Finder.Scene scene, SimulatorBuild mutated) {
    String sane = healthyScenes.computeIfAbsent(scene.name(), name -> healthy.scene(scene));
    if (!sane.isEmpty()) {
      return Tried.unfit(scene + " fails without the mutant: " + sane);
    }
    String failure = mutated.scene(scene);
    return failure.isEmpty()
        ? new Tried(new MutantVerdict.Outcome.Survived(), 0)
        : new Tried(new MutantVerdict.Outcome.Found(scene.toString(), failure), 0);
  }
}
