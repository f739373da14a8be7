package dev.regent.simulation.bench;

import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.simulation.bench.run.BenchFaults;
import java.util.List;

/** The forms of {@code regent bench}, with their options and help. */
final class BenchSyntax {
  private static final Option OUT =
      Option.value("--out", "DIR", "Write the report there. The default is docs/benchmarks.");
  private static final Option ID =
      Option.value("--id", "ID", "Name the lab. The default is bench.");
  private static final Option NAME =
      Option.value("--name", "NAME", "Name the report's files. The default is failover.");
  private static final Option JSON =
      Option.value("--json", "FILE", "Save the results here, instead of beside the report.");

  static final Syntax PAGE =
      new Syntax(
              "bench page",
              """
              Measure Regent and Patroni, and write the manual's benchmark page (README.md) and its
              results (results.json). This needs Patroni 4, which Debian 13 has, and an idle
              machine.

              All benchmarks need root on Linux, iproute2 and nftables. On Debian and Ubuntu, they
              install the other tools if necessary. They remove everything that they started, also
              after Ctrl-C.\
              """,
              List.of(
                  Option.value(
                      "--runs",
                      "N",
                      "Inject each fault N times. The default is 5. A fault that lasts 60 s is"
                          + " repeated only for Regent, and only if it has a target."),
                  Option.value(
                      "--only",
                      "LIST",
                      "Inject these faults. The default is node-killed, cable-pulled,"
                          + " data-disk-stalled, daemon-killed and daemons-killed."),
                  rest(30),
                  OUT,
                  ID))
          .withExamples("regent bench page");

  static final Syntax SPEED =
      new Syntax(
          "bench speed",
          """
          Measure the role changes and the idle cost of two releases of Regent, of Patroni and of
          plain PostgreSQL, and write the manual's page speed.md with its results. This takes
          about 35 minutes.\
          """,
          List.of(
              Option.value("--runs", "N", "Repeat each measurement N times. The default is 7."),
              OUT,
              ID),
          "PACKAGE PREVIOUS-PACKAGE");

  static final Syntax LOADED =
      new Syntax(
              "bench loaded",
              """
              Measure switchovers and lost machines of Regent and Patroni 4 on a large database
              under full pgbench load. The manual's page loaded.md and its results are written after
              each fault. With the defaults, this needs 27 GB of disk space and about half an hour
              for each system. The command exits with 1 if a round failed or lost an
              acknowledged row.\
              """,
              List.of(
                  Option.value("--runs", "N", "Inject each fault N times. The default is 5."),
                  Option.value("--scale", "N", "Use this scale of pgbench. The default is 300."),
                  Option.value(
                      "--seconds",
                      "N",
                      "Load the redundant cluster for this long before each fault, and count the"
                          + " transactions for this long after it. The default is 60."),
                  Option.value(
                      "--systems",
                      "LIST",
                      "Measure regent, patroni or both, which is the default."),
                  Option.value("--only", "LIST", "Inject only switchover or machine-lost."),
                  Option.value(
                      "--postgresql",
                      "MAJOR",
                      "Use this version. The default is the newest that is installed."),
                  OUT,
                  ID,
                  Option.flag("--continue", "Keep the saved results of the other system.")))
          .withExamples("regent bench loaded --systems regent --scale 10 --seconds 5 --out trial");

  static final Syntax FAILOVER =
      new Syntax(
          "bench failover",
          """
          Start Regent, Patroni with etcd, and pg_auto_failover on the same three hosts, one after
          the other. Inject the same faults into each, and measure what clients see. The report is
          written after each run.

          Starting a system takes up to a minute, and so does a fault. A fault that lasts a minute
          takes about two. The command exits with 1 if Regent lost an acknowledged row, had two
          writable nodes, or was not measured. The faults are: %s.\
          """
              .formatted(String.join(", ", BenchFaults.names())),
          List.of(
              Option.value("--runs", "N", "Repeat the whole series N times. The default is 5."),
              Option.value(
                  "--against",
                  "LIST",
                  "Compare with patroni, pg_auto_failover or none. The default is both."),
              Option.value(
                  "--systems", "LIST", "Run only these systems now: regent or those in --against."),
              Option.value("--only", "LIST", "Inject only these faults."),
              Option.value(
                  "--load",
                  "LIST",
                  "Add these workloads: none (the default), clients (8 pgbench clients), sessions"
                      + " (400 pgbench clients at 200 transactions per second), bulk"
                      + " (repeated loads of 100 MB), checkpoint (in progress on the primary) or"
                      + " replay (a backlog of 1 GB on the standby)."),
              Option.value(
                  "--settings",
                  "LIST",
                  "Use default, fast or lan. With the last two, Regent uses that profile"
                      + " and the other systems use their shortest timers."),
              Option.value("--mode", "LIST", "Use sync (the default) or async replication."),
              NAME,
              JSON,
              OUT,
              ID,
              Option.flag("--continue", "Keep the saved results, and measure only the rest.")));

  static final Syntax COST =
      new Syntax(
          "bench cost",
          """
          Measure the memory, CPU time, network traffic and disk syncs of Regent, at rest and in a
          failover, and those of Patroni, etcd, HAProxy and keepalived together. Then measure one
          witness of many database clusters, whose data nodes are simulated. Syncs are counted if
          the kernel's tracing (tracefs) is available. The report's files are named cost.

          Each system takes about 4 minutes, and so does each number of database clusters. The
          command exits with 1 if one of Regent's figures was not measured.\
          """,
          List.of(
              Option.value("--runs", "N", "Repeat the measurements N times. The default is 1."),
              Option.value(
                  "--only",
                  "PART",
                  "Measure only cell (one cluster of each system) or fleet (the witness)."),
              Option.value("--against", "LIST", "Compare with patroni (the default) or none."),
              rest(60),
              Option.value(
                  "--databases",
                  "LIST",
                  "Give the witness this many database clusters. The default is 1,10,100,1000."),
              JSON,
              OUT,
              ID));

  static final Syntax JOIN =
      new Syntax(
          "bench join",
          "Combine the results of several runs of bench failover into one report.",
          List.of(NAME, JSON, OUT, ID),
          "FILE...");

  private BenchSyntax() {}

  private static Option rest(int usual) {
    return Option.value(
        "--rest",
        "SECONDS",
        "Measure each idle system for this long. The default is %d.".formatted(usual));
  }
}
