package dev.regent.simulation.bench.cost;

import dev.regent.simulation.bench.report.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats the resource usage as Markdown tables: one of the systems, one of their components. */
final class ClusterCostTable {
  private static final double KIB_PER_MIB = 1024;
  private static final double BYTES_PER_KB = 1000;
  private static final long HOUR_MS = 3_600_000;
  private static final String NOT_MEASURED = "not measured";

  private final CostReport report;

  ClusterCostTable(CostReport report) {
    this.report = report;
  }

  /** A row of the table. Its value is empty for a run that lacks the figure. */
  private record Line(String title, Function<ClusterCost.Measured, Optional<Double>> value) {}

  private static Line line(String title, Function<ClusterCost.Measured, Double> value) {
    return new Line(title, value.andThen(Optional::of));
  }

  private static List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    lines.add(line("memory of all hosts, RSS, MiB", ClusterCostTable::rss));
    lines.add(line("memory of all hosts, PSS, MiB", ClusterCostTable::pss));
    for (String host : List.of("a", "b", "w")) {
      lines.add(
          new Line(
              "memory of host %s, RSS, MiB".formatted(host),
              measured ->
                  Optional.ofNullable(measured.hosts().get(host)).map(ClusterCostTable::rss)));
    }
    lines.add(line("CPU at rest, all hosts, % of a core", ClusterCostTable::restPercent));
    lines.add(
        new Line(
            "CPU seconds of the hosts left, 60 s after the primary's host was killed",
            it -> it.failover().map(failover -> failover.cpuMs() / 1000.0)));
    lines.add(
        new Line(
            "of the same hosts in 60 s at rest",
            it -> it.failover().map(failover -> restOfTheLeft(it, failover))));
    lines.add(
        new Line(
            "another server was primary after, s",
            it ->
                it.failover()
                    .flatMap(ClusterCost.FailoverCost::movedAfterMs)
                    .map(millis -> millis / 1000.0)));
    lines.add(line("control on the wire at rest, kB/s a node", ClusterCostTable::controlRate));
    lines.add(
        line("PostgreSQL's port at rest, kB/s a data node", ClusterCostTable::replicationRate));
    lines.add(new Line("syncs an hour at rest, all hosts", ClusterCostTable::syncsAnHour));
    return lines;
  }

  static double rss(ClusterCost.Measured measured) {
    return measured.hosts().values().stream().mapToDouble(ClusterCostTable::rss).sum();
  }

  static double rss(ClusterCost.HostCost host) {
    return control(host).stream().mapToLong(ClusterCost.PartCost::rssKib).sum() / KIB_PER_MIB;
  }

  private static double pss(ClusterCost.Measured measured) {
    return measured.hosts().values().stream()
            .flatMap(host -> control(host).stream())
            .mapToLong(ClusterCost.PartCost::pssKib)
            .sum()
        / KIB_PER_MIB;
  }

  private static List<ClusterCost.PartCost> control(ClusterCost.HostCost host) {
    return host.parts().entrySet().stream()
        .filter(part -> !part.getKey().equals(Component.POSTGRESQL.id()))
        .map(part -> part.getValue())
        .toList();
  }

  private static long cpuMs(ClusterCost.HostCost host) {
    return control(host).stream().mapToLong(ClusterCost.PartCost::restCpuMs).sum();
  }

  static double restPercent(ClusterCost.Measured measured) {
    long cpuMs = measured.hosts().values().stream().mapToLong(ClusterCostTable::cpuMs).sum();
    return 100.0 * cpuMs / measured.restMs();
  }

  private static double restOfTheLeft(
      ClusterCost.Measured measured, ClusterCost.FailoverCost failover) {
    long cpuMs =
        measured.hosts().entrySet().stream()
            .filter(host -> failover.hosts().contains(host.getKey()))
            .mapToLong(host -> cpuMs(host.getValue()))
            .sum();
    return cpuMs / 1000.0 * failover.windowMs() / measured.restMs();
  }

  static double controlRate(ClusterCost.Measured measured) {
    long bytes = measured.hosts().values().stream().mapToLong(it -> it.wire().control()).sum();
    return rate(bytes, measured.restMs()) / measured.hosts().size();
  }

  private static double replicationRate(ClusterCost.Measured measured) {
    List<Long> bytes =
        measured.hosts().values().stream()
            .map(host -> host.wire().replicationIn() + host.wire().replicationOut())
            .filter(count -> count > 0)
            .toList();
    long all = bytes.stream().mapToLong(Long::longValue).sum();
    return bytes.isEmpty() ? 0 : rate(all, measured.restMs()) / bytes.size();
  }

  private static double rate(long bytes, long millis) {
    return bytes / BYTES_PER_KB / (millis / 1000.0);
  }

  private static Optional<Double> syncsAnHour(ClusterCost.Measured measured) {
    return measured
        .syncs()
        .map(syncs -> {
          long all = syncs.counts().values().stream().mapToLong(Long::longValue).sum();
          return (double) all * HOUR_MS / measured.restMs();
        });
  }

  String systems() {
    StringBuilder text = new StringBuilder("| |");
    report.systems().forEach(system -> text.append(" %s |".formatted(system)));
    text.append("\n|---|").append("---|".repeat(report.systems().size())).append('\n');
    for (Line line : lines()) {
      text.append("| %s |".formatted(line.title()));
      for (String system : report.systems()) {
        text.append(" %s |".formatted(median(report.of(system), line.value())));
      }
      text.append('\n');
    }
    text.append("| runs, of them disturbed |");
    for (String system : report.systems()) {
      text.append(" %d, %d |".formatted(report.of(system).size(), disturbed(report.of(system))));
    }
    return text.append('\n').toString();
  }

  private static long disturbed(List<ClusterCost.Measured> measured) {
    return measured.stream().filter(it -> it.standstillMs() >= CostTable.DISTURBED_MS).count();
  }

  /**
   * Formats the median and the range. They are computed in thousandths, so that small values are
   * not rounded to zero.
   */
  private static String median(
      List<ClusterCost.Measured> measured, Function<ClusterCost.Measured, Optional<Double>> value) {
    List<Long> thousandths =
        measured.stream()
            .flatMap(one -> value.apply(one).stream())
            .map(number -> Math.round(number * 1000))
            .toList();
    return Spread.of(thousandths)
        .map(spread ->
            spread.min() == spread.max()
                ? number(spread.median())
                : "%s (%s–%s)"
                    .formatted(number(spread.median()), number(spread.min()), number(spread.max())))
        .orElse(NOT_MEASURED);
  }

  private static String number(long thousandths) {
    double number = thousandths / 1000.0;
    String format = number >= 100 ? "%.0f" : number >= 1 ? "%.1f" : "%.2f";
    return String.format(Locale.ROOT, format, number);
  }

  String parts() {
    StringBuilder text =
        new StringBuilder(
            """
            | system | host | part | processes | RSS, MiB | PSS, MiB | CPU at rest, % | syncs/h |
            |---|---|---|---|---|---|---|---|
            """);
    for (String system : report.systems()) {
      List<ClusterCost.Measured> measured = report.of(system);
      for (List<String> place : places(measured)) {
        text.append(part(system, place.getFirst(), place.getLast(), measured));
      }
    }
    return text.toString();
  }

  private static List<List<String>> places(List<ClusterCost.Measured> measured) {
    SortedSet<String> hosts =
        measured.stream()
            .flatMap(one -> one.hosts().keySet().stream())
            .collect(Collectors.toCollection(TreeSet::new));
    List<List<String>> places = new ArrayList<>();
    for (String host : hosts) {
      measured.stream()
          .flatMap(one -> Optional.ofNullable(one.hosts().get(host)).stream())
          .flatMap(found -> found.parts().keySet().stream())
          .distinct()
          .sorted()
          .forEach(part -> places.add(List.of(host, part)));
    }
    return places;
  }

  private static String part(
      String system, String host, String part, List<ClusterCost.Measured> measured) {
    return "| %s | %s | %s | %s | %s | %s | %s | %s |%n"
        .formatted(
            system,
            host,
            part,
            median(measured, one -> cost(one, host, part).map(it -> (double) it.processes())),
            median(measured, one -> cost(one, host, part).map(it -> it.rssKib() / KIB_PER_MIB)),
            median(measured, one -> cost(one, host, part).map(it -> it.pssKib() / KIB_PER_MIB)),
            median(
                measured,
                one -> cost(one, host, part).map(it -> 100.0 * it.restCpuMs() / one.restMs())),
            part.equals(Component.POSTGRESQL.id())
                ? "not counted"
                : median(measured, one -> syncs(one, host + " " + part)));
  }

  private static Optional<ClusterCost.PartCost> cost(
      ClusterCost.Measured measured, String host, String part) {
    return Optional.ofNullable(measured.hosts().get(host))
        .flatMap(found -> Optional.ofNullable(found.parts().get(part)));
  }

  private static Optional<Double> syncs(ClusterCost.Measured measured, String place) {
    return measured
        .syncs()
        .flatMap(syncs ->
            Optional.ofNullable(syncs.counts().get(place))
                .map(count -> (double) count * HOUR_MS / measured.restMs()));
  }
}
