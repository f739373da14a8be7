package dev.regent.simulation.slowmotion;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One fault in one long step, and the options under which that happens. */
record Trial(LongStep step, Fault fault, Set<Option> options) {
  /** What a seed varies. The property {@code regent.NAME=true} or {@code false} overrides it. */
  enum Option {
    /** The mode is {@code protection}, and otherwise {@code availability}. */
    PROTECTION,
    WITNESS_WAL,
    /** A crash hits the standby's server, if that runs, and otherwise the primary's. */
    STANDBY_CRASHES,
    /** The fault is repaired while the step is still slow, and otherwise after its release. */
    EARLY_REPAIR,
    /** The untidy workload is open from before the step until the cluster is redundant again. */
    UNTIDY,
    /** The cluster has the user's archive_command and restore_command, and no backups. */
    OWN_ARCHIVE
  }

  /** These have lost commits, but only with these options, so they run with every seed. */
  static final List<Trial> REGRESSIONS =
      List.of(
          new Trial(LongStep.BASE_BACKUP, Fault.PRIMARY_LOST, Set.of(Option.PROTECTION)),
          new Trial(LongStep.ARCHIVING, Fault.PRIMARY_STANDBY_CUT, Set.of(Option.WITNESS_WAL)));

  Trial {
    options = Set.copyOf(options);
  }

  /** Returns the regressions and every pair of step and fault, as far as the properties ask. */
  static List<Trial> selected(long seed, Properties properties) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Trial> all = new ArrayList<>(REGRESSIONS);
    for (Fault fault : Fault.values()) {
      for (LongStep step : LongStep.values()) {
        Set<Option> options = EnumSet.allOf(Option.class);
        options.removeIf(_ -> random.nextBoolean());
        all.add(new Trial(step, fault, options));
      }
    }
    Set<LongStep> steps = named(properties, "regent.steps", LongStep.class);
    Set<Fault> faults = named(properties, "regent.faults", Fault.class);
    boolean isForced = Stream.of(Option.values()).map(Trial::key).anyMatch(properties::containsKey);
    Stream<Trial> trials =
        all.stream()
            .filter(trial -> steps.contains(trial.step()) && faults.contains(trial.fault()))
            .map(trial -> trial.overriddenBy(properties));
    return (isForced ? trials.distinct() : trials).toList();
  }

  private static <T extends Enum<T>> Set<T> named(
      Properties properties, String key, Class<T> type) {
    return Optional.ofNullable(properties.getProperty(key))
        .map(names ->
            Stream.of(names.toUpperCase(Locale.ROOT).replace('-', '_').split(",", -1))
                .map(name -> Enum.valueOf(type, name))
                .collect(Collectors.toSet()))
        .orElseGet(() -> EnumSet.allOf(type));
  }

  private Trial overriddenBy(Properties properties) {
    Set<Option> chosen = EnumSet.noneOf(Option.class);
    for (Option option : Option.values()) {
      if (Boolean.parseBoolean(properties.getProperty(key(option), "" + has(option)))) {
        chosen.add(option);
      }
    }
    // In protection mode, the only standby may be overwritten only while the witness stands in.
    boolean overwrites = step == LongStep.REPAIR || step == LongStep.IN_PLACE;
    if (step == LongStep.FETCH || (overwrites && chosen.contains(Option.PROTECTION))) {
      chosen.add(Option.WITNESS_WAL);
    }
    if (fault != Fault.POSTGRES_CRASHED) {
      chosen.remove(Option.STANDBY_CRASHES);
    }
    if (!step.allowsOwnArchive()) {
      chosen.remove(Option.OWN_ARCHIVE);
    }
    return new Trial(step, fault, chosen);
  }

  boolean has(Option option) {
    return options.contains(option);
  }

  /** Returns the arguments that select exactly this trial. */
  String arguments() {
    return "-Dregent.steps=%s -Dregent.faults=%s".formatted(word(step), word(fault))
        + Stream.of(Option.values())
            .map(option -> " -D%s=%s".formatted(key(option), has(option)))
            .collect(Collectors.joining());
  }

  private static String key(Option option) {
    return "regent." + word(option);
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  @Override
  public String toString() {
    return Stream.<Enum<?>>concat(Stream.of(step, fault), options.stream().sorted())
        .map(Trial::word)
        .collect(Collectors.joining("+"));
  }
}
