package dev.regent.agent.service.silence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.ProfileName;
import dev.regent.protocol.report.SilenceSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SilenceFileTest {

  @TempDir Path directory;
  private Instant now = Instant.parse("2026-01-02T03:04:05Z");

  @Test
  void silencesSurviveARestartAndExpireAfterAWeek() {
    SilenceLog log = new SilenceLog(() -> now);
    log.served(Duration.ofHours(5));
    log.silent(Duration.ofMillis(3500), true, true);
    log.silent(Duration.ofMillis(1300), false, false);
    new SilenceFile(directory, log).save();

    now = now.plus(Duration.ofDays(6));
    assertThat(restarted()).isEqualTo(log.summary());
    assertThat(restarted().longest()).hasSize(2);
    now = now.plus(Duration.ofDays(1));
    assertThat(restarted()).isEqualTo(new SilenceSummary(0, List.of(), List.of()));
  }

  @Test
  void onlyTheLongestSilencesAreKept() {
    SilenceLog log = new SilenceLog(() -> now);
    log.silent(Duration.ofSeconds(9), false, false);
    IntStream.range(0, SilenceLog.MOST)
        .forEach(_ -> log.silent(Duration.ofSeconds(2), false, false));
    new SilenceFile(directory, log).save();

    assertThat(restarted().failovers(ProfileName.FAST)).isEqualTo(SilenceLog.MOST);
    assertThat(restarted().failovers(ProfileName.RELAXED)).isOne();
  }

  @Test
  void aDamagedLineLosesOnlyItself() throws IOException {
    Files.writeString(directory.resolve("silences"), "silence at=x\0\0\nprimary day=20455 ms=70\n");

    assertThat(restarted()).isEqualTo(new SilenceSummary(70, List.of(), List.of()));
  }

  private SilenceSummary restarted() {
    SilenceLog log = new SilenceLog(() -> now);
    new SilenceFile(directory, log).save();
    return log.summary();
  }
}
