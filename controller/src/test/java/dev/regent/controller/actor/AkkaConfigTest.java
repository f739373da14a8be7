package dev.regent.controller.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.NodeSettings;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AkkaConfigTest {
  private static final String COMPRESSION = "akka.remote.artery.advanced.compression.";

  /** A restarted peer drops messages that are compressed with a table from before its restart. */
  @Test
  void nothingIsCompressedByATableThatARestartedPeerLacks() {
    NodeSettings self = Clusters.three().nodes().getFirst();
    Config membership = AkkaConfig.ofMembership(Clusters.three(), self);
    assertThat(membership.getString(COMPRESSION + "actor-refs.max")).isEqualTo("off");
    assertThat(membership.getString(COMPRESSION + "manifests.max")).isEqualTo("off");
  }

  /** With a larger quorum, the loss of one voter would make the resolver down the other two. */
  @Test
  void aStandbyWithoutAVoteIsNeitherCountedNorCalled() {
    ClusterSettings three = Clusters.three();
    NodeSettings a = three.nodes().getFirst();
    NodeSettings c =
        new NodeSettings(
            new NodeId("c"), NodeRole.DATA, "127.0.77.4", 7400, 7480, 7481, Optional.empty());
    DatabaseSettings orders = Clusters.orders();
    DataNodeSettings server = new DataNodeSettings(c.id(), new Endpoint(c.host(), 5432), 100);
    ClusterSettings four =
        new ClusterSettings(
            three.name(),
            Stream.concat(three.nodes().stream(), Stream.of(c)).toList(),
            three.lease(),
            three.election(),
            List.of(
                orders.with(
                    orders.voters(),
                    Stream.concat(orders.dataNodes().stream(), Stream.of(server)).toList())),
            three.security());

    assertThat(
            AkkaConfig.ofMembership(four, a)
                .getInt("akka.cluster.split-brain-resolver.static-quorum.quorum-size"))
        .isEqualTo(2);
    assertThat(new Peers(() -> four, a.id(), () -> false, _ -> {}).others())
        .extracting(address -> address.getHost().orElseThrow())
        .containsExactly("127.0.77.2", "127.0.77.3");
  }
}
