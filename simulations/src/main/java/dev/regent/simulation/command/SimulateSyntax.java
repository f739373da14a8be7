package dev.regent.simulation.command;

import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import java.util.List;

/** The forms of {@code regent simulate}, with their options and help. */
public final class SimulateSyntax {
  private static final Option HTML =
      Option.value("--html", "FILE", "Write one scenario as a self-contained page with a diagram.");
  private static final Option JSON =
      Option.flag("--json", "Print one JSON object for each scenario.");

  static final Syntax SCENARIOS =
      new Syntax(
              "simulate",
              """
              Run scenarios in virtual time under the daemon's own rules, and check every invariant
              after every event. A scenario is an ID that the list shows, or a file.\
              """,
              List.of(
                  Option.flag("--all", "Run every scenario that comes with Regent."),
                  Option.flag(
                      "--compare", "First run the scenario on its model of another deployment."),
                  Option.flag("--table", "Print a Markdown table with both outcomes."),
                  JSON,
                  HTML,
                  Option.flag("--forms", "List the steps and expectations of a scenario file.")),
              "SCENARIO...")
          .withExamples("regent simulate P-primary-alone");

  /** Only for the help: {@link #SCENARIOS} parses this form too. */
  private static final Syntax LIST =
      new Syntax("simulate list", "List the scenarios that come with Regent.", List.of());

  static final Syntax HISTORY =
      new Syntax(
              "simulate",
              "Replay what a real cluster recorded. The first option must be --from-history.",
              List.of(
                  Option.value(
                      "--from-history",
                      "DUMP",
                      "Read the output of regent history --json --limit 1000 from this file."),
                  Option.value("--out", "FILE", "Save the incident as a scenario file."),
                  JSON,
                  HTML))
          .withExamples("regent simulate --from-history history.json --out incident.conf");

  static final Syntax FUZZ =
      new Syntax(
              "simulate fuzz",
              """
              Simulate random clusters and faults. The command exits with 1 if a seed breaks an
              invariant.\
              """,
              List.of(
                  Option.value("--seeds", "N", "Run this many seeds. The default is 1000."),
                  Option.value("--from", "SEED", "Start with this seed. The default is 1."),
                  seconds(120),
                  Option.flag(
                      "--witness-wal", "Let the witness keep WAL, in the seeds that have one."),
                  Option.flag("--long-steps", "Let copies, rewinds and the like take up to 45 s."),
                  Option.flag(
                      "--tampering", "Roll volumes back, spoil the archive, promote by hand."),
                  Option.flag("--zones", "Place the nodes in zones, and let whole zones fail."),
                  Option.flag("--members", "Add and remove nodes and voters all the time."),
                  Option.value(
                      "--jobs", "N", "Run this many seeds at once. The default is one per CPU."),
                  Option.value(
                      "--out",
                      "DIRECTORY",
                      "Save the shortest schedule of a failing seed there, as a scenario file.")))
          .withExamples("regent simulate fuzz --seeds 200");

  static final Syntax EXPLORE =
      new Syntax(
          "simulate explore",
          """
          Check every order of the ledger's and the lease's events within small bounds. The command
          exits with 1 if a rule is broken or a search has to give up.\
          """,
          List.of(Option.flag("--large", "Use larger bounds.")));

  static final Syntax CUTS =
      new Syntax(
          "simulate cuts",
          """
          Try every partition of three nodes with every coordinator and every primary, and print how
          long it takes until a primary with a lease accepts writes for good.\
          """,
          List.of());

  public static final Syntax MUTANTS =
      new Syntax(
          "simulate mutants",
          "Check that the simulator finds deliberate bugs in the rules. This needs a checkout.",
          List.of(
              Option.value("--only", "ID,...", "Run only these mutants."),
              Option.value(
                  "--root",
                  "DIRECTORY",
                  "Read the sources from this checkout. The default is the current directory."),
              Option.flag("--why", "Print what is wrong with each mutant, and what failed.")));

  static final Syntax SPEED =
      new Syntax(
          "simulate speed",
          "Measure how much faster than real time one core simulates. Rounds use the same seeds.",
          List.of(
              Option.value("--seeds", "N", "Run this many seeds in a round. The default is 30."),
              Option.value("--from", "SEED", "Start with this seed. The default is 2000001."),
              seconds(60),
              Option.value(
                  "--rounds",
                  "N",
                  "Run this many rounds. The default is 20. The first ones include the warm-up.")));

  static final List<Syntax> ALL =
      List.of(SCENARIOS, LIST, HISTORY, FUZZ, EXPLORE, CUTS, MUTANTS, SPEED);

  private SimulateSyntax() {}

  private static Option seconds(int usual) {
    return Option.value(
        "--seconds",
        "N",
        "Inject faults for this many virtual seconds per seed. The default is %d."
            .formatted(usual));
  }
}
