package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.controller.http.RunningServer.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks the metrics with Prometheus's own parser and linter, if they are installed. */
class PrometheusTest {
  static final Path PROMTOOL = Path.of("/usr/bin/promtool");

  @Test
  void readsAndApprovesOfTheMetrics() throws IOException, InterruptedException {
    assumeTrue(Files.isExecutable(PROMTOOL), "Debian's package prometheus is needed");
    try (RunningServer server = new RunningServer()) {
      server.access.become(ZoneStatusTest.inZones("east", "west", "north"), Reports.primary(), 100);
      Answer metrics = server.get("/metrics");
      Process check =
          new ProcessBuilder(PROMTOOL.toString(), "check", "metrics")
              .redirectErrorStream(true)
              .start();
      check.getOutputStream().write(metrics.body().getBytes(StandardCharsets.UTF_8));
      check.getOutputStream().close();

      String complaints = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

      assertThat(complaints).isEmpty();
      assertThat(check.waitFor()).isZero();
      assertThat(metrics.header("Content-Type"))
          .isEqualTo("text/plain; version=0.0.4; charset=UTF-8");
      assertThat(metrics.body())
          .contains("patroni_primary{scope=\"orders\",name=\"a\"} 1\n")
          .contains("patroni_version{scope=\"orders\",name=\"a\"} 40100\n");
    }
  }

  @Test
  void eachWarningIsASampleWithItsCode() {
    Reports warned =
        Reports.standby().inSession(6).withWarning("archiving", "archiving of \"x\" fails");
    try (RunningServer server = new RunningServer()) {
      server.access.become(
          Samples.voter(
              Samples.A,
              Samples.following(Optional.of(Samples.W), 100),
              Samples.PRIMARY_ON_A,
              Samples.healthyBoard().with(warned.build(), Samples.NOW)),
          Reports.primary(),
          100);

      assertThat(server.get("/metrics").body())
          .contains(
              "regent_node_warning{database=\"orders\",node=\"a\",member=\"b\",code=\"archiving\"}"
                  + " 1\n");
    }
  }
}
