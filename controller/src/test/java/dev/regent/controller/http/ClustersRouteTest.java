package dev.regent.controller.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.settings.local.OtherCluster;
import dev.regent.controller.Damage;
import dev.regent.controller.http.view.ClustersView;
import dev.regent.protocol.Endpoint;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClustersRouteTest {
  private static final String FLAG = "regent_quorum{database=\"orders\",node=\"a\"} 1\n";
  private static final Endpoint NODE = new Endpoint("192.0.2.1", 7480);

  @Test
  void theMetricsOfARealNodeAreRead() {
    try (RunningServer server = new RunningServer()) {
      server.access.become(Samples.primary());

      // The first answer of a cold JVM can take longer than the route waits.
      Stream<String> answers = Stream.generate(() -> ClustersRoute.metrics(server.address, 1000));

      assertThat(answers.limit(20).filter(text -> !text.isEmpty()).findFirst().orElseThrow())
          .contains("regent_quorum{database=\"orders\"")
          .doesNotContain("#");
    }
  }

  @Test
  void onlyFlagsCountTowardsTheLimit() throws IOException {
    assertThat(flags("x".repeat(1 << 20) + "\n" + FLAG, Duration.ofHours(1))).isEqualTo(FLAG);
    assertThatThrownBy(() -> flags(FLAG.repeat(10_000), Duration.ofHours(1)))
        .hasMessageContaining("too large");
    assertThatThrownBy(() -> flags(FLAG, Duration.ofSeconds(-1))).hasMessageContaining("too slow");
  }

  @Test
  void aPrimaryWhoseCommitsWaitIsShownAsHindered() throws IOException {
    String answer =
        FLAG
            + FLAG.replace("quorum", "primary")
            + "regent_node_warning{database=\"orders\",node=\"a\",member=\"a\","
            + "code=\"commits-waiting\"} 1\n";
    Map<Endpoint, String> metrics = Map.of(NODE, flags(answer, Duration.ofHours(1)));

    assertThat(ClustersView.rows(new OtherCluster("other", List.of(NODE)), metrics))
        .map(ClustersView.Row::state)
        .containsExactly("hindered");
  }

  @Test
  void anyAnswerGivesAView() throws IOException {
    List<String> samples =
        List.of("HTTP/1.1 200 OK\r\n\r\n" + FLAG + FLAG.replace("quorum", "primary"));
    Damage damage = new Damage();
    for (int round = 0; round < 1000; round++) {
      String answer = damage.of(samples);
      Map<Endpoint, String> metrics = Map.of(NODE, flags(answer, Duration.ofHours(1)));

      assertThat(ClustersView.rows(new OtherCluster("other", List.of(NODE)), metrics))
          .as(answer)
          .isNotEmpty();
    }
  }

  private static String flags(String answer, Duration limit) throws IOException {
    return ClustersRoute.flags(
        new ByteArrayInputStream(answer.getBytes(ISO_8859_1)),
        100_000,
        System.nanoTime() + limit.toNanos());
  }
}
