package dev.regent.simulation.bench;

import dev.regent.simulation.command.CommandWords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The measurements of resource usage that a command line requests.
 *
 * @param cluster whether to measure a single cluster
 * @param peers whether to measure Patroni and its companion programs too
 * @param rest how long to observe each idle system
 * @param databases the numbers of database clusters on one witness, in order; empty to skip them
 */
record CostPlan(int runs, boolean cluster, boolean peers, Duration rest, List<Integer> databases) {
  private static final int RUNS_MAX = 100;
  private static final int REST_SECONDS = 60;
  private static final int REST_SECONDS_MIN = 10;
  private static final int REST_SECONDS_MAX = 3600;
  private static final int DATABASES_MAX = 2000;

  CostPlan {
    databases = List.copyOf(databases);
  }

  /** Reads a command line. The default is to measure everything once. */
  static CostPlan of(CommandWords words) throws CommandWords.Wrong {
    long runs = words.between("--runs", 1, 1, RUNS_MAX);
    long rest = words.between("--rest", REST_SECONDS, REST_SECONDS_MIN, REST_SECONDS_MAX);
    String only = oneOf(words, "--only", "all", List.of("all", "cell", "fleet"));
    String against = oneOf(words, "--against", "patroni", List.of("patroni", "none"));
    return new CostPlan(
        (int) runs,
        !only.equals("fleet"),
        against.equals("patroni") && !only.equals("fleet"),
        Duration.ofSeconds(rest),
        only.equals("cell") ? List.of() : databases(words));
  }

  private static String oneOf(
      CommandWords words, String option, String otherwise, List<String> known)
      throws CommandWords.Wrong {
    String word = words.text(option).orElse(otherwise);
    if (!known.contains(word)) {
      throw new CommandWords.Wrong("%s takes %s, got: %s".formatted(option, known, word));
    }
    return word;
  }

  private static List<Integer> databases(CommandWords words) throws CommandWords.Wrong {
    List<Integer> numbers = new ArrayList<>();
    for (String word : words.text("--databases").orElse("1,10,100,1000").split(",", -1)) {
      if (!word.matches("[0-9]{1,4}")
          || Integer.parseInt(word) < 1
          || Integer.parseInt(word) > DATABASES_MAX) {
        throw new CommandWords.Wrong(
            "--databases takes numbers from 1 to %d, got: %s".formatted(DATABASES_MAX, word));
      }
      numbers.add(Integer.parseInt(word));
    }
    return numbers;
  }
}
