package dev.regent.agent.postgres.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.postgres.TestCluster;
import dev.regent.agent.postgres.TestNode;
import dev.regent.agent.postgres.layout.Layout;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class VolumeCheckTest {
  @Test
  void findsAVolumeWithTooLittleRoom() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      Layout layout = Layout.of(a.settings);

      assertThat(new VolumeCheck(layout, a.root.toFile().getTotalSpace()).warning().orElseThrow())
          .contains("The volume of " + a.root, "MB of free space");
      assertThat(new VolumeCheck(layout).warning()).isEmpty();
    }
  }
}
