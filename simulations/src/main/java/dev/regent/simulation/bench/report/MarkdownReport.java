package dev.regent.simulation.bench.report;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The report for people, in Markdown. */
public final class MarkdownReport {
  /** A prober that stood still for longer says little about what it measured. */
  private static final long DISTURBED_MS = 200;

  private final Report report;
  private final String name;

  private MarkdownReport(Report report, String name) {
    this.report = report;
    this.name = name;
  }

  /**
   * All of it, beginning with a title.
   *
   * @param name of its picture, without the ending
   */
  public static String of(Report report, String name) {
    return new MarkdownReport(report, name).text();
  }

  /** One outcome in a line, as it comes. */
  public static String line(RunOutcome outcome) {
    String what =
        "%s run %d of %s: ".formatted(outcome.strike(), outcome.run(), outcome.contender());
    String seen =
        outcome
            .measured()
            .map(it ->
                "outage %s s, both writable %s s, lost %d, redundant after %s s, primary %s to %s"
                    .formatted(
                        Spread.seconds(it.outageMs()),
                        Spread.seconds(it.bothWritableMs()),
                        it.lost(),
                        it.redundantAfterMs().map(Spread::seconds).orElse("?"),
                        it.primaryBefore(),
                        it.primaryAfter()))
            .orElse("not measured");
    return what
        + seen
        + outcome.problems().stream().map(problem -> "; " + problem).collect(Collectors.joining());
  }

  private String text() {
    return """
    # Failover: Regent and its peers

    Written by `regent bench failover`; how it is measured: [README.md](README.md).

    Seconds: the median, and the least and the most of several runs. **2w**: time in which \
    both data nodes acknowledged commits, and **lost**: acknowledged rows missing at the end, the \
    most of any run. **×**: how many times Regent's median under the same settings.
    Floor: promotion of a standby that has everything, by PostgreSQL itself: %s.
    **Disturbed were %d of %d runs**: the prober itself stood still for 0.2 s or more, so their \
    times say little.

    ![One bar for each run](%s.svg)

    ## Client outage

    %s
    ## All that was measured

    %s
    ## What went wrong

    %s
    ## With what

    %s\
    """
        .formatted(
            Spread.of(report.floorMs()).map(Spread::text).orElse("not measured"),
            disturbed(measured(report.outcomes())),
            report.outcomes().size(),
            name,
            outages(),
            details(),
            problems(),
            BenchConditions.table(report.versions(), report.settings(), report.machine()));
  }

  private String outages() {
    StringBuilder text = new StringBuilder("| fault | load |");
    report.contenders().forEach(contender -> text.append(" %s |".formatted(contender)));
    text.append("\n|---|---|").append("---|".repeat(report.contenders().size())).append('\n');
    for (Strike strike : report.strikes()) {
      text.append("| `%s` | %s |".formatted(strike.fault(), strike.load()));
      for (String contender : report.contenders()) {
        text.append(" %s |".formatted(outage(contender, strike)));
      }
      text.append('\n');
    }
    return text.toString();
  }

  private List<RunOutcome> outcomes(String contender, Strike strike) {
    return report.of(contender, strike).toList();
  }

  private static List<RunOutcome.Measured> measured(List<RunOutcome> outcomes) {
    return outcomes.stream().flatMap(outcome -> outcome.measured().stream()).toList();
  }

  private String outage(String contender, Strike strike) {
    List<RunOutcome> outcomes = outcomes(contender, strike);
    List<RunOutcome.Measured> measured = measured(outcomes);
    if (outcomes.isEmpty()) {
      return "-";
    }
    String time =
        outages(outcomes)
            .map(spread -> spread.text() + ratio(spread, contender, strike))
            .orElse("not run");
    long both = bothWritable(measured);
    int lost = lost(measured);
    return time
        + (both > 0 ? ", **2w %s**".formatted(Spread.seconds(both)) : "")
        + (lost != 0 ? ", **lost %s**".formatted(lost < 0 ? "?" : lost) : "");
  }

  private static Optional<Spread> outages(List<RunOutcome> outcomes) {
    return Spread.of(measured(outcomes).stream().map(RunOutcome.Measured::outageMs).toList());
  }

  private String ratio(Spread peer, String contender, Strike strike) {
    String regent = RunOutcome.REGENT + contender.substring(contender.indexOf(' '));
    return outages(outcomes(regent, strike))
        .filter(own -> own.median() > 0 && !contender.equals(regent))
        .map(own -> String.format(Locale.ROOT, ", %.1f ×", (double) peer.median() / own.median()))
        .orElse("");
  }

  private static long bothWritable(List<RunOutcome.Measured> measured) {
    return measured.stream().mapToLong(RunOutcome.Measured::bothWritableMs).max().orElse(0);
  }

  /** Not checked is worse than any number. */
  private static int lost(List<RunOutcome.Measured> measured) {
    boolean isUnknown = measured.stream().anyMatch(one -> one.lost() < 0);
    return isUnknown ? -1 : measured.stream().mapToInt(RunOutcome.Measured::lost).max().orElse(0);
  }

  private String details() {
    StringBuilder text =
        new StringBuilder(
            """
            | fault | load | system | runs | client outage | both writable, most | lost, most \
            | redundant after | primary moved | disturbed |
            |---|---|---|---|---|---|---|---|---|---|
            """);
    for (Strike strike : report.strikes()) {
      for (String contender : report.contenders()) {
        List<RunOutcome> outcomes = outcomes(contender, strike);
        if (!outcomes.isEmpty()) {
          text.append(detail(strike, contender, outcomes));
        }
      }
    }
    return text.toString();
  }

  private static String detail(Strike strike, String contender, List<RunOutcome> outcomes) {
    List<RunOutcome.Measured> measured = measured(outcomes);
    List<Long> redundant =
        measured.stream().flatMap(one -> one.redundantAfterMs().stream()).toList();
    int never = measured.size() - redundant.size();
    int lost = lost(measured);
    return "| `%s` | %s | %s | %d | %s | %s | %s | %s | %d of %d | %d |%n"
        .formatted(
            strike.fault(),
            strike.load(),
            contender,
            outcomes.size(),
            outages(outcomes).map(Spread::text).orElse("-"),
            Spread.seconds(bothWritable(measured)),
            lost < 0 ? "?" : String.valueOf(lost),
            Spread.of(redundant).map(Spread::text).orElse("-")
                + (never > 0 ? ", never in %d".formatted(never) : ""),
            measured.stream().filter(RunOutcome.Measured::moved).count(),
            measured.size(),
            disturbed(measured));
  }

  private static long disturbed(List<RunOutcome.Measured> measured) {
    return measured.stream().filter(one -> one.standstillMs() >= DISTURBED_MS).count();
  }

  private String problems() {
    String lines =
        report.outcomes().stream()
            .filter(outcome -> !outcome.problems().isEmpty())
            .map(outcome ->
                String.format(
                    Locale.ROOT,
                    "- %s, %s, run %d: %s%n",
                    outcome.strike(),
                    outcome.contender(),
                    outcome.run(),
                    String.join("; ", outcome.problems())))
            .collect(Collectors.joining());
    return lines.isEmpty() ? "Nothing.\n" : lines;
  }
}
