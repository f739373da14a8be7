package dev.regent.agent.tool.sizing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SuggestionTest {
  private static Map<String, String> values(Resources node, int connections) {
    return Suggestion.allFor(node, connections).stream()
        .collect(Collectors.toMap(Suggestion::name, Suggestion::value));
  }

  @Test
  void theSmallestOfEachResourceCounts() {
    Resources both =
        new Resources(64L << 30, 4, 1L << 40).min(new Resources(16L << 30, 32, 10L << 30));

    assertThat(values(both, 100))
        .containsEntry("shared_buffers", "4096MB")
        .containsEntry("work_mem", "20MB")
        .containsEntry("max_wal_size", "1024MB")
        .containsEntry("max_parallel_workers_per_gather", "2");
    assertThat(values(both, 400)).containsEntry("work_mem", "5MB");
  }

  @Test
  void aTinyMachineGetsValuesThatPostgreSqlAccepts() {
    assertThat(values(new Resources(256L << 20, 1, 0), 1000))
        .containsEntry("work_mem", "4MB")
        .containsEntry("min_wal_size", "32MB")
        .containsEntry("max_parallel_workers_per_gather", "0");
  }
}
