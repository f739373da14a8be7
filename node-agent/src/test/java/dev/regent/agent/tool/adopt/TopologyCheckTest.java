package dev.regent.agent.tool.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.Adoption.Neighbour;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopologyCheckTest {
  private static final NodeId B = new NodeId("b");

  @Test
  void onePrimaryAndAStandbyOfItsLineAreFine() {
    assertThat(of(facts(false, 3), writable(false, "7", 3))).isEmpty();
    assertThat(of(facts(false, 3), writable(false, "7", 2))).isEmpty();
    assertThat(of(facts(true, 2), writable(true, "7", 3))).isEmpty();
  }

  @Test
  void anotherStandbyMayStillBeOnAnOlderTimeline() {
    assertThat(of(facts(true, 3), writable(false, "7", 2))).isEmpty();
  }

  @Test
  void twoPrimariesStandInTheWay() {
    assertObstacle(of(facts(false, 3), writable(true, "7", 3)), "two primaries");
  }

  @Test
  void anotherDatabaseAndAForeignTimelineStandInTheWay() {
    assertObstacle(of(facts(false, 3), writable(false, "8", 3)), "another database");
    assertObstacle(of(facts(false, 3), writable(false, "7", 4)), "timeline 4");
    assertObstacle(of(facts(true, 4), writable(true, "7", 3)), "timeline 4");
  }

  @Test
  void aServerThatDoesNotAnswerIsNamed() {
    Neighbour silent = new Neighbour(B, false, "", 0, Optional.of("connection refused"));
    assertThat(of(facts(false, 1), silent))
        .singleElement()
        .extracting(Finding::kind)
        .isEqualTo(Finding.Kind.WARNING);
  }

  private static void assertObstacle(List<Finding> findings, String text) {
    assertThat(findings)
        .singleElement()
        .satisfies(found -> {
          assertThat(found.kind()).isEqualTo(Finding.Kind.OBSTACLE);
          assertThat(found.text()).contains(text);
          assertThat(found.command()).isPresent();
        });
  }

  private static List<Finding> of(ServerFacts own, Neighbour other) {
    return TopologyCheck.findings(own, List.of(other));
  }

  private static Neighbour writable(boolean is, String system, int timeline) {
    return new Neighbour(B, is, system, timeline, Optional.empty());
  }

  private static ServerFacts facts(boolean standby, int timeline) {
    List<List<String>> none = List.of();
    return new ServerFacts(
        standby, "7", timeline, Map.of(), none, none, none, none, List.of(), List.of());
  }
}
