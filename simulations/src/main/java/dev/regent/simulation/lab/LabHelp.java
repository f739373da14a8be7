package dev.regent.simulation.lab;

import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.hosts.Host;
import dev.regent.simulation.harness.hosts.Lab;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.hosts.Topology;
import java.util.stream.Collectors;

/** What {@code regent lab} tells people. */
final class LabHelp {
  static final String USAGE =
      """
      regent lab up [OPTION...]
      regent lab down
      regent lab shell NODE
      regent lab run SCENARIO|FAULT... | --all [--json FILE [--continue]]
      regent lab table FILE...
      regent lab torture --minutes N --seed S
      regent lab change
      regent lab sites
      regent lab upgrade NEW.deb --package OLD.deb
      regent lab list

      Gives each node a network namespace on one bridge, and runs the real daemons, PostgreSQL, the
      VIP and clients there. Needs root on Linux, iproute2 and nftables.

        up             a lab to look at; says where to connect; Ctrl-C, or down, removes everything
        down           ends a lab and removes what it made, also after a crash
        shell NODE     a shell on a node's host, or on that of client c1 or c2
        run            scenarios of regent simulate on real hosts, and faults as in regent demo
                       --drill; prints a Markdown table with both outcomes of each scenario; exit
                       code 1 when one failed. Skipped is not passed, nor is disturbed: safe, and
                       late while the machine stood still
        table          print a Markdown report that compares the simulated outcome of each scenario
                       with the real one that run --json saved
        torture        faults at random under a workload whose history is checked at the end
        change         a cell that grows, loses its first machines and changes its mode while
                       clients write: what they notice of each change
        sites          two secured cells as two sites while clients write: their link is cut, and
                       the database moves there and back, as planned and by force
        upgrade        a cell of one package takes the next one node by node while clients write, as
                       regent upgrade --check says; but for one switchover they may notice nothing
        list           the faults, which scenarios can be run here, and why others cannot

        --id ID            small letters and digits; labs with different ids run side by side;
                           default: lab
        --package FILE     instead of the work tree: each node has a Debian of its own, in which
                           dpkg installed this package (./regent package deb)
        --debian N         with --package: 12 or 13; default 13. Made by debootstrap at first, and
                           kept in /var/cache/regent/debian
        --secured          the nodes speak TLS, and only to each other, as after regent setup
        --profile NAME     of up, torture and change: default or fast
        --data-nodes N     of up and torture: 2 (and a witness) or 3
        --spares N         of up: more hosts with a daemon, for regent add-node; default 0
        --json FILE        of run: adds a line to the file as each scenario ends
        --continue         of run: not again what FILE has already
        --minutes N        of torture; default 2
        --seed S           of torture: what goes wrong comes from it; default 1\
      """;

  private LabHelp() {}

  private static String hosts(ClusterPlan plan) {
    return "host=%s dbname=demo user=app target_session_attrs=read-write connect_timeout=2"
        .formatted(
            plan.servers().stream()
                .map(server -> server.endpoint().host())
                .collect(Collectors.joining(",")));
  }

  /** Where everything is in a lab that is ready. */
  static String of(LabSetup site, Lab lab) {
    ClusterPlan plan = lab.cell().plan();
    Topology topology = lab.network().topology();
    StringBuilder hosts = new StringBuilder();
    for (Host host : topology.hosts()) {
      hosts.append(
          "  %-3s %-13s %s%n"
              .formatted(host.name(), host.address(), topology.namespace(host.name())));
    }
    return """
    Ready. Hosts, their addresses and namespaces; the VIP is %s:
    %s
    On a client's host (regent lab shell c1 --id %s):
      PGPASSFILE=%s psql 'host=%s dbname=demo user=app'
      PGPASSFILE=%s psql '%s'
      ./regent status --url %s
    Ctrl-C, or regent lab down --id %s, removes everything.
    """
        .formatted(
            Topology.VIP,
            hosts,
            site.id(),
            plan.pgpass(),
            Topology.VIP,
            plan.pgpass(),
            hosts(plan),
            plan.urls().getFirst(),
            site.id());
  }
}
