package dev.regent.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataNodesTest {
  @ParameterizedTest
  @CsvSource({"-1, 0", "7, 7", "1001, 1000"})
  void aStoredPriorityOutsideTheRangeCountsAsTheNearestValidOne(int stored, int used) {
    Endpoint endpoint = new Endpoint("192.0.2.1", 5432);
    Member member =
        new Member(
            new NodeId("a"),
            endpoint,
            endpoint,
            Optional.of(new Member.Copy(endpoint, stored)),
            true,
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    assertThat(DataNodes.of(List.of(member))).map(DataNodeSettings::priority).containsExactly(used);
  }
}
