package dev.regent.simulation.lab;

import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.hosts.Host;
import dev.regent.simulation.harness.hosts.Lab;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.hosts.Topology;
import java.util.List;
import java.util.stream.Collectors;

/** The help of {@code regent lab}, and the instructions that it prints. */
final class LabHelp {
  private static final String DESCRIPTION =
      """
      Run real daemons, PostgreSQL, the VIP and clients in network namespaces on this machine. The
      lab needs root, iproute2 and nftables. COMMAND is one of the following.

      up: Start a lab and print where to connect. Ctrl-C or down removes it.

      down: Stop a lab and remove everything that it created, even after a crash.

      shell NODE: Open a shell on a node's host, or on the client host c1 or c2.

      run SCENARIO|FAULT...: Run simulator scenarios or drill faults on real hosts, and print the
      simulated and real outcomes. The exit code is 1 if one failed. Runs that were skipped, or
      disturbed by a lack of CPU, do not count as passed.

      table FILE...: Print a Markdown report of the outcomes that run --json saved.

      torture: Inject random faults under load, and check the clients' history.

      soak: Keep all CPUs and the disk busy, kill daemons and lose packets. Count the failovers, and
      print what regent lease advise predicted. The exit code is 1 if there was a failover.

      change: Add and remove nodes and change the replication mode while clients write, and report
      the effect of each change on them.

      sites: Run two secured clusters as two sites while clients write. Cut their link, and move the
      primary between them, planned and by force.

      upgrade NEW.deb: Upgrade from the package in --package, node by node, while clients write.
      Check that they notice nothing except one switchover.

      list: List the faults and scenarios, and why some cannot run in the lab.\
      """;

  static final Syntax SYNTAX =
      new Syntax(
              "lab",
              DESCRIPTION,
              List.of(
                  Option.value(
                      "--id",
                      "ID",
                      "Name the lab, in lowercase letters and digits. The default is lab. Labs with"
                          + " different IDs can run side by side."),
                  Option.value(
                      "--package",
                      "FILE",
                      "Install this package (./regent package deb) in a separate Debian system for"
                          + " each node, instead of running the checkout's code."),
                  Option.value(
                      "--debian",
                      "N",
                      "With --package, use Debian 12 or 13 (the default). debootstrap builds it"
                          + " once, in /var/cache/regent/debian."),
                  Option.flag(
                      "--secured", "Accepted without effect, because every lab has node keys."),
                  Option.value(
                      "--profile",
                      "NAME",
                      "For up, torture, soak and change: use this timing profile, such as fast."),
                  Option.value(
                      "--data-nodes",
                      "N",
                      "For up and torture: use 2 data nodes and a witness, or 3 data nodes."),
                  Option.value(
                      "--layout",
                      "LAYOUT",
                      "For up, torture, soak and the faults of run: spread the nodes over three"
                          + " zones as 1+1+witness, 1+1+1, 2+2+witness or 2+2+1. A round trip"
                          + " takes 2 ms between zones, and 40 ms to the witness."),
                  Option.value(
                      "--spares", "N", "For up: start this many more hosts for regent add-node."),
                  Option.flag("--all", "For run: run every scenario and fault."),
                  Option.value(
                      "--json", "FILE", "For run: append a line to this file after each scenario."),
                  Option.flag("--continue", "For run: skip the scenarios that FILE already has."),
                  Option.value(
                      "--minutes", "N", "For torture and soak: run this long. The default is 2."),
                  Option.value(
                      "--seed", "SEED", "For torture: seed the random faults. The default is 1.")),
              "COMMAND")
          .withExamples("regent lab run P-primary-alone");

  private LabHelp() {}

  private static String hosts(ClusterPlan plan) {
    return "host=%s dbname=demo user=app target_session_attrs=read-write connect_timeout=2"
        .formatted(
            plan.servers().stream()
                .map(server -> server.endpoint().host())
                .collect(Collectors.joining(",")));
  }

  /** Returns the addresses of a running lab, and the commands to connect to it. */
  static String of(LabSetup site, Lab lab) {
    ClusterPlan plan = lab.cluster().plan();
    Topology topology = lab.network().topology();
    StringBuilder hosts = new StringBuilder();
    for (Host host : topology.hosts()) {
      hosts.append(
          "  %-3s %-13s %s%n"
              .formatted(host.name(), host.address(), topology.namespace(host.name())));
    }
    return """
    Ready. Hosts, their addresses and namespaces%s:
    %s
    On a client's host (regent lab shell c1 --id %s):
    %s  PGPASSFILE=%s psql '%s'
      ./regent status --config %s
    Ctrl-C, or regent lab down --id %s, removes everything.
    """
        .formatted(
            plan.vip().map(vip -> "; the VIP is " + vip.host()).orElse(""),
            hosts,
            site.id(),
            plan.vip()
                .map(vip ->
                    "  PGPASSFILE=%s psql 'host=%s dbname=demo user=app'%n"
                        .formatted(plan.pgpass(), vip.host()))
                .orElse(""),
            plan.pgpass(),
            hosts(plan),
            plan.dataNodes().getFirst().files().configuration(),
            site.id());
  }
}
