package dev.regent.simulation.bench;

import dev.regent.simulation.bench.contender.ComparedSystem;
import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.contender.Replicated;
import dev.regent.simulation.bench.report.FaultUnderLoad;
import dev.regent.simulation.bench.run.BenchFaults;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.load.Loads;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The failover measurements that a command line requests.
 *
 * @param strikes the faults with their loads, in order
 */
record BenchPlan(int runs, List<ComparedSystem> entries, List<FaultUnderLoad> strikes) {
  private static final int RUNS = 5;
  private static final int RUNS_MAX = 100;

  BenchPlan {
    entries = List.copyOf(entries);
    strikes = List.copyOf(strikes);
  }

  /**
   * Reads a command line. The default is to inject all faults without load into Regent, Patroni and
   * pg_auto_failover, with default settings and synchronous replication.
   */
  static BenchPlan of(CommandWords words) throws CommandWords.Wrong {
    long runs = words.between("--runs", RUNS, 1, RUNS_MAX);
    List<String> faults = faults(words, "");
    List<String> loads =
        list(words, "--load", Load.none().name(), new Known<>(Loads.names(), name -> name));
    List<FaultUnderLoad> strikes =
        loads.stream()
            .flatMap(load -> faults.stream().map(fault -> new FaultUnderLoad(fault, load)))
            .toList();
    return new BenchPlan((int) runs, entries(words), strikes);
  }

  /**
   * Returns the faults that {@code --only} names, in the order of {@link BenchFaults#names}.
   * Without that option, the comma-separated names in {@code otherwise} are used. An empty list
   * selects all faults.
   */
  static List<String> faults(CommandWords words, String otherwise) throws CommandWords.Wrong {
    List<String> wanted =
        list(words, "--only", otherwise, new Known<>(BenchFaults.names(), name -> name));
    return BenchFaults.names().stream()
        .filter(name -> wanted.isEmpty() || wanted.contains(name))
        .toList();
  }

  private static List<ComparedSystem> entries(CommandWords words) throws CommandWords.Wrong {
    List<Product> peers =
        Stream.of(Product.values()).filter(product -> product != Product.REGENT).toList();
    List<Product> against =
        list(words, "--against", "patroni,pg_auto_failover", new Known<>(peers, Product::id));
    List<Level> levels =
        list(words, "--settings", "default", new Known<>(List.of(Level.values()), Level::id));
    List<Replicated> modes =
        list(words, "--mode", "sync", new Known<>(List.of(Replicated.values()), Replicated::id));
    Set<Product> products = new LinkedHashSet<>();
    products.add(Product.REGENT);
    products.addAll(against);
    products.retainAll(chosen(words, List.copyOf(products)));
    List<ComparedSystem> entries = new ArrayList<>();
    for (Level level : levels) {
      for (Replicated mode : modes) {
        products.forEach(product -> entries.add(new ComparedSystem(product, level, mode)));
      }
    }
    return entries;
  }

  /**
   * Returns the products that {@code --systems} selects, or all of them without that option. The
   * other products can be measured separately, and {@code bench join} then combines the results.
   */
  private static List<Product> chosen(CommandWords words, List<Product> takingPart)
      throws CommandWords.Wrong {
    return some(words, "--systems", takingPart, Product::id);
  }

  /** Returns the values that an option lists, or all of them if it lists none. */
  static <T> List<T> some(CommandWords words, String option, List<T> all, Function<T, String> name)
      throws CommandWords.Wrong {
    List<T> chosen = list(words, option, "", new Known<>(all, name));
    return chosen.isEmpty() ? all : chosen.stream().distinct().toList();
  }

  /** The values that an option accepts. */
  private record Known<T>(List<T> all, Function<T, String> name) {
    private Known {
      all = List.copyOf(all);
    }

    private Optional<T> named(String word) {
      return all.stream().filter(it -> name.apply(it).equals(word)).findFirst();
    }

    private List<String> names() {
      return all.stream().map(name).toList();
    }
  }

  /**
   * Parses an option's comma-separated values. Empty text and {@code --against none} yield none.
   */
  private static <T> List<T> list(
      CommandWords words, String option, String otherwise, Known<T> known)
      throws CommandWords.Wrong {
    String text = words.text(option).orElse(otherwise);
    boolean isEmpty = text.isEmpty() || (text.equals("none") && option.equals("--against"));
    List<T> found = new ArrayList<>();
    for (String word : isEmpty ? new String[0] : text.split(",", -1)) {
      found.add(
          known
              .named(word)
              .orElseThrow(() ->
                  new CommandWords.Wrong(
                      "%s takes %s, got: %s".formatted(option, known.names(), word))));
    }
    return List.copyOf(found);
  }

  /** Returns the products that take part. */
  List<Product> products() {
    return entries.stream().map(ComparedSystem::product).distinct().toList();
  }
}
