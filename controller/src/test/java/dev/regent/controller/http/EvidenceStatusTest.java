package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.view.Membership;
import dev.regent.controller.role.view.Observations;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What the status and the metrics say about the health of the daemons and their links. */
class EvidenceStatusTest {

  private static RunningServer server;

  @BeforeAll
  static void start() {
    server = new RunningServer();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void akkasVerdictsAreInTheStatusAndTheMetrics() {
    Membership membership =
        Membership.NONE
            .with(Map.of(Samples.B, Membership.State.DOWNED), Samples.ago(9_000))
            .with(
                Map.of(Samples.A, Membership.State.UP, Samples.B, Membership.State.UNREACHABLE),
                Samples.ago(1_000));
    JsonNode status = status(Samples.healthyBoard().with(membership));

    assertThat(status.get("membership"))
        .map(member -> text(member, "node", "state", "downings", "downedAgoMs"))
        .containsExactly("a up 0 null", "b unreachable 1 9000", "w absent 0 null");
    assertThat(status.get("plannedChangesWaitFor").toString()).contains("the daemon of b cannot");
    assertThat(server.get("/metrics").body())
        .containsPattern("regent_planned_changes_waiting\\{.*} 1\n")
        .containsPattern("regent_membership_downings_total\\{.*member=\"b\"} 1\n")
        .contains("member=\"b\",state=\"unreachable\"} 1\n");
  }

  private static JsonNode status(Observations observations) {
    Leadership follows = Samples.following(Optional.of(Samples.W), 100);
    server.access.become(Samples.voter(Samples.A, follows, Samples.PRIMARY_ON_A, observations));
    return server.get("/api/v1/databases/orders").json();
  }

  private static String text(JsonNode json, String... fields) {
    return Stream.of(fields).map(name -> json.get(name).asText()).collect(Collectors.joining(" "));
  }
}
