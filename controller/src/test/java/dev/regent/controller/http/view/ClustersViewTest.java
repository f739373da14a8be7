package dev.regent.controller.http.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.local.OtherCluster;
import dev.regent.protocol.Endpoint;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClustersViewTest {
  private static final Endpoint NODE = new Endpoint("192.0.2.1", 7480);

  @ParameterizedTest
  @CsvSource({
    "orders, a, commits-waiting, hindered",
    "orders, a, connections-failing, hindered",
    "orders, a, limits, redundant",
    "orders, b, connections-failing, redundant",
    "billing, a, commits-waiting, redundant"
  })
  void showsThatThePrimarysClientsCannotWork(
      String database, String member, String code, String state) {
    String metrics =
        """
        regent_quorum{database="orders",node="a"} 1
        regent_primary{database="orders",node="a"} 1
        regent_redundant{database="orders",node="a"} 1
        regent_node_warning{database="%s",node="a",member="%s",code="%s"} 1
        """
            .formatted(database, member, code);
    assertThat(ClustersView.rows(new OtherCluster("shop", List.of(NODE)), Map.of(NODE, metrics)))
        .map(ClustersView.Row::state)
        .containsExactly(state);
  }
}
