package dev.regent.simulation.scenario;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.world.WorldSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A parsed scenario file. A cluster is <i>settled</i> when it has one primary that every standby
 * follows.
 *
 * @param id the file's name without its extension, or the name of the variant if the file holds
 *     several scenarios
 * @param source a description of where the scenario comes from, such as a fault known from other
 *     controllers
 * @param settings the settings of the cluster under Regent
 * @param steps the steps in order of time
 * @param length the time at which the run is judged, counted like the times of the steps
 * @param cold whether the run begins by powering on all nodes instead of with a settled cluster
 * @param settles whether the cluster must recover within 90 seconds once the faults are healed
 * @param expected the expectations under Regent
 * @param scheme the model of another deployment to compare with, such as Patroni
 * @param real how the expectations differ when the scenario runs on real hosts, and why
 */
public record Scenario(
    String id,
    String title,
    String source,
    WorldSettings settings,
    List<Step> steps,
    Duration length,
    boolean cold,
    boolean settles,
    List<Expectation> expected,
    Optional<SchemeSettings> scheme,
    Optional<RealSettings> real) {
  /**
   * The roles by which a scenario can name a node. Each means the node that had the role when the
   * cluster settled.
   */
  static final List<String> ROLES = List.of("primary", "standby", "standby2", "witness", "leader");

  public Scenario {
    steps = List.copyOf(steps);
    expected = List.copyOf(expected);
  }

  /** Returns a copy with other steps. */
  public Scenario with(List<Step> others) {
    return new Scenario(
        id, title, source, settings, others, length, cold, settles, expected, scheme, real);
  }

  /** Returns a copy with other cluster settings. */
  public Scenario in(WorldSettings cluster) {
    return new Scenario(
        id, title, source, cluster, steps, length, cold, settles, expected, scheme, real);
  }

  /** Returns the expectations for real hosts. */
  public List<Expectation> expectedOnHosts() {
    return real.map(RealSettings::expected).orElse(expected);
  }

  /** Returns whether an expectation explicitly allows real hosts to lose acknowledged writes. */
  public boolean permitsLossOnHosts() {
    return expectedOnHosts().stream()
        .map(Expectation::claim)
        .anyMatch(claim -> claim == Claim.SOMETHING_LOST || claim == Claim.LOSES_AT_MOST);
  }

  /** Returns the roles and names that may stand for a node. */
  static List<String> nodeWords(WorldSettings settings) {
    Stream<String> roles =
        ROLES.stream()
            .filter(role -> !role.equals("standby2") || settings.dataNodes().size() > 2)
            .filter(role -> !role.equals("witness") || !settings.witnesses().isEmpty());
    return Stream.concat(roles, names(settings).stream()).toList();
  }

  /** Returns the names of the nodes. */
  static List<String> names(WorldSettings settings) {
    return Stream.of(settings.dataNodes(), settings.witnesses(), settings.spares())
        .flatMap(List::stream)
        .map(NodeId::name)
        .toList();
  }
}
