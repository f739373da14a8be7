package dev.regent.controller.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import dev.regent.config.settings.NodeSettings;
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
}
