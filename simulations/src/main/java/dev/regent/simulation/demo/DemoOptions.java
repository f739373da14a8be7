package dev.regent.simulation.demo;

import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.drill.fault.Faults;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.load.Loads;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The options of {@code regent demo}.
 *
 * @param directory the directory of all files; if empty, {@code .regent/demo}
 * @param json the file for the results of the drills
 * @param only the names of the faults to drill; if empty, all
 * @param load the {@link dev.regent.simulation.harness.load.Load#name} of the drills' load
 * @param vip an address on {@code lo} that follows the primary
 */
public record DemoOptions(
    Mode mode,
    String profile,
    Optional<String> directory,
    boolean keep,
    Optional<String> json,
    List<String> only,
    int runs,
    String load,
    Optional<String> vip) {
  public DemoOptions {
    only = List.copyOf(only);
  }

  static final Syntax SYNTAX =
      new Syntax(
              "demo",
              """
              Start three nodes on this machine, each with its own address: the data nodes a and b,
              and the witness w. The command prints where to connect and what to try. Ctrl-C stops
              everything.

              A drill exits with 1 if a row was lost, if two nodes were writable, or if the cluster
              did not become redundant again. The faults are: %s.\
              """
                  .formatted(String.join(", ", Faults.names())),
              Stream.of(
                      Option.flag("--drill", "Inject each fault in turn, and print a table."),
                      Option.value("--json", "FILE", "Save the drill's results as a JSON array."),
                      Option.value("--only", "FAULT,...", "Drill only these faults."),
                      Option.value("--runs", "N", "Run the drill N times, and print medians."),
                      Option.value(
                          "--load",
                          "LOAD",
                          "Drill under this load: none, clients (8 pgbench clients), bulk (a client"
                              + " loads 100 MB at a time), checkpoint (the primary writes one) or"
                              + " replay (the standby has 1 GB to replay)."),
                      Option.flag(
                          "--measure",
                          "Measure memory, idle CPU, start-up and PostgreSQL's own promotion."),
                      Option.flag("--pooler", "Secure the cluster, and run the managed pooler."),
                      Option.value(
                          "--profile", "NAME", "Use default (a lease of 4 s) or fast (1.8 s)."),
                      Option.value(
                          "--dir",
                          "DIRECTORY",
                          "Put all files there. The default is .regent/demo."),
                      Option.flag(
                          "--keep", "Continue with the previous demo's data, and keep the files."),
                      Option.value(
                          "--vip",
                          "ADDRESS",
                          "Keep this address, with a prefix length, on the primary's device lo."))
                  .map(Option::repeated)
                  .toList())
          .withExamples("regent demo", "regent demo --drill --only switchover");

  /** What the demo is for. */
  enum Mode {
    SHOW,
    DRILL,
    MEASURE,
    POOLER
  }

  static DemoOptions parse(List<String> arguments) throws CommandWords.Wrong {
    CommandWords words = CommandWords.of(SYNTAX, SYNTAX.parse(arguments));
    DemoOptions options =
        new DemoOptions(
            mode(arguments),
            oneOf(words, "--profile", List.of("default", "fast")).orElse("default"),
            words.text("--dir"),
            words.has("--keep"),
            words.text("--json"),
            faults(words),
            (int) words.between("--runs", 1, 1, 9999),
            oneOf(words, "--load", Loads.withFewSessions()).orElse(Load.none().name()),
            words.text("--vip"));
    if (words.has("--pooler") && options.mode != Mode.POOLER) {
      throw new CommandWords.Wrong("--pooler cannot be used with --drill or --measure");
    }
    if (options.needsDrill() && options.mode != Mode.DRILL) {
      throw new CommandWords.Wrong("--json, --only, --runs and --load need --drill");
    }
    return options;
  }

  private boolean needsDrill() {
    return json.isPresent() || !only.isEmpty() || runs != 1 || !load.equals(Load.none().name());
  }

  /** If both --drill and --measure are given, the later one counts. */
  private static Mode mode(List<String> arguments) {
    int drill = arguments.lastIndexOf("--drill");
    int measure = arguments.lastIndexOf("--measure");
    if (drill == measure) {
      return arguments.contains("--pooler") ? Mode.POOLER : Mode.SHOW;
    }
    return drill > measure ? Mode.DRILL : Mode.MEASURE;
  }

  private static Optional<String> oneOf(CommandWords words, String option, List<String> allowed)
      throws CommandWords.Wrong {
    Optional<String> value = words.text(option);
    if (value.isPresent() && !allowed.contains(value.get())) {
      throw new CommandWords.Wrong(
          "%s must be one of %s, got: %s"
              .formatted(option, String.join(", ", allowed), value.get()));
    }
    return value;
  }

  private static List<String> faults(CommandWords words) throws CommandWords.Wrong {
    List<String> names =
        words.text("--only").map(list -> List.of(list.split(",", -1))).orElse(List.of());
    for (String name : names) {
      if (!Faults.names().contains(name)) {
        throw new CommandWords.Wrong(
            "there is no fault '%s'; the faults are: %s"
                .formatted(name, String.join(", ", Faults.names())));
      }
    }
    return names;
  }
}
