package dev.regent.simulation.lab.scenario;

import dev.regent.simulation.scenario.Scenario;
import java.util.Arrays;
import java.util.List;

/** Scenarios of one origin, told by the first letters of their names; a section of the table. */
enum ScenarioGroup {
  PARTITIONS(
      "P-",
      "P: partitions and processes",
      """
      What every controller has to face: each partition of three nodes, whole, partial and \
      one-way, healed in every order; links that flap, lose, delay and repeat; machines that \
      freeze, die and lose their disks at each step of a change of the primary; two faults in a row.
      """),
  PEERS(
      "peers-",
      "peers: what the tests of other controllers inject",
      """
      The faults that the tests of Patroni, pg_auto_failover, repmgr, stolon, CloudNativePG, PAF, \
      Orchestrator and keepalived inject, or that their users met and no test has. The number in \
      a name is that of the fault. Where Regent has no such thing the nearest is played, and \
      `source` in the file says what.
      """),
  LOAD(
      "load-",
      "load: under write load",
      """
      Losses and changes of roles while much is written, or while a standby has much to replay: a \
      promotion that waits for a record whose rest never comes, or is given up amid replay.
      """),
  MEMBERS(
      "members-",
      "members: nodes and voters that come and go",
      """
      Nodes are added to a running database and removed from it, and votes are given and taken, \
      while machines are lost, cut off and come back.
      """),
  DOCUMENTS(
      "D",
      "D: documented deployments",
      """
      Incidents of five deployments that people describe and run: \
      [which](simulator.md#the-documented-schemes). Each is played under a small model of that \
      deployment, which has to show what follows from its scripts and settings, and then under \
      Regent: `./regent simulate ID --compare`.
      """),
  OTHERS("", "Others", "");

  private final String prefix;
  private final String heading;
  private final String text;

  ScenarioGroup(String prefix, String heading, String text) {
    this.prefix = prefix;
    this.heading = heading;
    this.text = text;
  }

  /** Those of the scenarios that belong here, in their order. */
  List<Scenario> of(List<Scenario> scenarios) {
    return scenarios.stream().filter(scenario -> family(scenario) == this).toList();
  }

  private static ScenarioGroup family(Scenario scenario) {
    return Arrays.stream(values())
        .filter(family -> scenario.id().startsWith(family.prefix))
        .findFirst()
        .orElseThrow();
  }

  /** Heading and text of the section. */
  String introduction() {
    return "\n## %s\n\n%s\n".formatted(heading, text);
  }
}
