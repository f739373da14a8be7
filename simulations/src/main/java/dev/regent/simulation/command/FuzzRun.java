package dev.regent.simulation.command;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.play.Shrinking;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.ScenarioWriter;
import dev.regent.simulation.script.FaultKind;
import dev.regent.simulation.script.Trial;
import dev.regent.simulation.script.Variants;
import dev.regent.simulation.world.base.Nanos;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs many simulations in parallel, each with the random cluster and faults that its seed
 * determines. The result of a seed never depends on the others.
 */
final class FuzzRun {
  private final Terminal terminal;
  private final long first;
  private final long count;
  private final boolean members;
  private final boolean witnessWal;
  private final boolean longSteps;
  private final boolean zones;
  private final boolean tampering;
  private final long seconds;
  private final int jobs;
  private final Path directory;
  private final ProgressBar bar;
  private long events;
  private long virtual;
  private int failures;
  private long zoneClaims;
  private final SortedSet<String> reached = new TreeSet<>();

  private FuzzRun(CommandWords words, Terminal terminal) throws CommandWords.Wrong {
    this.terminal = terminal;
    this.first = words.number("--from", 1);
    this.count = words.number("--seeds", 1_000);
    this.members = words.has("--members");
    this.witnessWal = words.has("--witness-wal");
    this.longSteps = words.has("--long-steps");
    this.zones = words.has("--zones");
    this.tampering = words.has("--tampering");
    if (Stream.of(witnessWal, longSteps, zones, tampering).filter(given -> given).count() > 1) {
      throw new CommandWords.Wrong(
          "--witness-wal, --long-steps, --zones and --tampering each choose their own faults;"
              + " give only one");
    }
    this.seconds = words.number("--seconds", 120);
    this.jobs =
        (int) Math.max(1, words.number("--jobs", Runtime.getRuntime().availableProcessors()));
    this.directory = terminal.directory().resolve(words.text("--out").orElse(""));
    this.bar = ProgressBar.on(terminal, false);
  }

  static int run(List<String> arguments, Terminal terminal) throws CommandWords.Wrong {
    return new FuzzRun(CommandWords.of(SimulateSyntax.FUZZ, arguments), terminal).run();
  }

  private int run() {
    long start = terminal.nanoTime().getAsLong();
    try (ExecutorService pool = Executors.newFixedThreadPool(jobs)) {
      CompletionService<Done> running = new ExecutorCompletionService<>(pool);
      PrimitiveIterator.OfLong seeds = seeds().iterator();
      for (int i = 0; i < 2 * jobs && seeds.hasNext(); i++) {
        running.submit(trial(seeds.nextLong()));
      }
      for (long done = 1; done <= count; done++) {
        take(running.take());
        if (seeds.hasNext()) {
          running.submit(trial(seeds.nextLong()));
        }
        bar.stands("seeds", new ProgressBar.Count(done, count, virtual, failures));
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return ExitCodes.FAILED;
    }
    bar.clear();
    summarize((terminal.nanoTime().getAsLong() - start) / 1e9);
    return failures == 0 ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private void summarize(double real) {
    terminal
        .out()
        .printf(
            Locale.ROOT,
            "%d seeds from %d, %d failed; %d events, %.1f virtual hours in %.0f s (%.0f times)%n",
            count,
            first,
            failures,
            events,
            virtual / 3.6e12,
            real,
            virtual / 1e9 / real);
    terminal
        .out()
        .printf("%d pairs of a protocol step and a fault right after it%n", reached.size());
    if (zones) {
      terminal
          .out()
          .printf("%d claims that a zone may fail were tested by taking it away%n", zoneClaims);
    }
  }

  private LongStream seeds() {
    return LongStream.iterate(first, seed -> seed + 1)
        .filter(seed -> !members || !Variants.of(seed).spares().isEmpty())
        .filter(seed -> !witnessWal || !Variants.of(seed).witnesses().isEmpty())
        .limit(count);
  }

  /** A seed and its outcome. */
  private record Done(long seed, Trial.Outcome outcome) {}

  private Callable<Done> trial(long seed) {
    if (zones) {
      return () -> new Done(seed, Trial.withZones(seed, seconds * Nanos.SECOND));
    }
    if (tampering) {
      return () -> new Done(seed, Trial.withTampering(seed, seconds * Nanos.SECOND));
    }
    if (longSteps) {
      return () -> new Done(seed, Trial.withLongSteps(seed, seconds * Nanos.SECOND));
    }
    return () ->
        new Done(
            seed,
            witnessWal
                ? Trial.with(FaultKind.WITNESS_WAL, seed, seconds * Nanos.SECOND)
                : Trial.ofSeed(seed, seconds * Nanos.SECOND));
  }

  private void take(Future<Done> future) throws InterruptedException {
    try {
      Done done = future.get();
      Trial.Outcome outcome = done.outcome();
      events += outcome.events();
      virtual += outcome.virtualNanos();
      zoneClaims += outcome.zoneClaims();
      reached.addAll(outcome.reached());
      failures += outcome.failure().isPresent() ? 1 : 0;
      outcome.failure().ifPresent(text -> report(done, text));
    } catch (ExecutionException defect) {
      throw new IllegalStateException("the simulator itself failed", defect.getCause());
    }
  }

  /**
   * Prints the failure, and writes a scenario file with only those steps that are needed to
   * reproduce it. No file is written if replaying the steps does not reproduce the failure.
   */
  private void report(Done done, String text) {
    bar.clear();
    terminal.out().println(text.lines().findFirst().orElse(""));
    Shrinking.Result result = Shrinking.of(scenario(done));
    if (result.outcome().passed()) {
      terminal.out().println("  only the seed reproduces it; its steps alone do not");
      return;
    }
    Path file = directory.resolve("fuzz-%d.conf".formatted(done.seed()));
    try {
      Files.createDirectories(directory);
      Files.writeString(file, ScenarioWriter.text(result.scenario()));
    } catch (IOException full) {
      throw new UncheckedIOException(full);
    }
    terminal
        .out()
        .printf(
            "  %d of %d steps are enough to reproduce it: %s%n",
            result.scenario().steps().size(), done.outcome().steps().size(), file);
  }

  private Scenario scenario(Done done) {
    return new Scenario(
        "fuzz-" + done.seed(),
        "seed %d for %d s".formatted(done.seed(), seconds),
        "regent simulate fuzz",
        zones ? Variants.withZones(done.seed()) : Variants.of(done.seed()),
        done.outcome().steps(),
        Duration.ofSeconds(seconds),
        true,
        true,
        List.of(),
        Optional.empty(),
        Optional.empty());
  }
}
