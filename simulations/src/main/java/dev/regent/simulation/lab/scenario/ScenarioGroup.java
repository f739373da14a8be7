package dev.regent.simulation.lab.scenario;

import dev.regent.simulation.scenario.Scenario;
import java.util.Arrays;
import java.util.List;

/**
 * A group of scenarios whose names share a prefix. Each group is a section of the report that
 * {@code regent lab table} prints.
 */
enum ScenarioGroup {
  PARTITIONS(
      "P-",
      "P: partitions and process failures",
      """
      These scenarios cover every full, partial and one-way partition of three nodes, repaired in \
      every order. They also cover links that flap or that lose, delay and duplicate messages, \
      machines that freeze, die or lose their disks at each step of a failover or switchover, and \
      two faults in a row.
      """),
  PEERS(
      "peers-",
      "peers: faults known from other controllers",
      """
      These faults come from the test suites of Patroni, pg_auto_failover, repmgr, stolon, \
      CloudNativePG, PAF, Orchestrator and keepalived, and from incidents that their users \
      reported. Where a fault has no equivalent in Regent, the scenario uses the closest one, and \
      its `source` field says so.
      """),
  LOAD(
      "load-",
      "load: failures under write load",
      """
      In these scenarios, nodes fail or change roles during heavy writes, or while a standby has a \
      large replay backlog. They check that a promotion neither waits for the rest of an \
      incomplete WAL record nor is abandoned during replay.
      """),
  MEMBERS(
      "members-",
      "members: membership changes",
      """
      In these scenarios, an operator adds and removes nodes and votes while machines fail, are \
      cut off and return.
      """),
  ZONES(
      "zones-",
      "zones: the loss of a zone",
      """
      In these scenarios, a whole [zone](zones.md) loses its power or is cut off.
      """),
  DEPLOYMENTS(
      "D",
      "D: incidents of other deployments",
      """
      These incidents happen in \
      [five common deployments](simulator.md#models-of-other-deployments) \
      that are built on keepalived, repmgr or Patroni. `./regent simulate ID --compare` runs an \
      incident first on a model of its deployment and then on Regent.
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

  /** Returns the scenarios of this group, in their order. */
  List<Scenario> of(List<Scenario> scenarios) {
    return scenarios.stream().filter(scenario -> group(scenario) == this).toList();
  }

  private static ScenarioGroup group(Scenario scenario) {
    return Arrays.stream(values())
        .filter(group -> scenario.id().startsWith(group.prefix))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the heading and the text of the group's section. */
  String introduction() {
    return "\n## %s\n\n%s\n".formatted(heading, text);
  }
}
