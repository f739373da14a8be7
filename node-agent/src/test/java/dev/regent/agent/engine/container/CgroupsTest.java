package dev.regent.agent.engine.container;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.linux.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CgroupsTest {
  @TempDir Path root;

  @Test
  void ofVersion2TheOneGroupIsJoinedAndSaysWhetherItIsPaused() throws IOException {
    Path group = Files.createDirectories(root.resolve("system.slice/docker-1 2.scope"));
    Cgroups groups = Cgroups.of("0::/system.slice/docker-1 2.scope\n", root);
    List<String> command = new ArrayList<>(groups.joining());
    command.addAll(List.of("sh", "-c", "echo $$"));

    assertThat(Commands.output(command, Duration.ofMinutes(1)))
        .isEqualTo(Files.readString(group.resolve("cgroup.procs")));
    Files.writeString(group.resolve("cgroup.freeze"), "0\n");
    assertThat(groups.areFrozen()).isFalse();
    Files.writeString(group.resolve("cgroup.freeze"), "1\n");
    assertThat(groups.areFrozen()).isTrue();
  }

  @Test
  void ofVersion1EachHierarchyThatIsMountedCounts() throws IOException {
    for (String group : List.of("freezer/c", "systemd/c", "unified/c")) {
      Files.createDirectories(root.resolve(group));
    }
    Files.writeString(root.resolve("freezer/c/freezer.state"), "FREEZING\n");
    Cgroups groups = Cgroups.of("3:rdma:/c\n2:freezer:/c\n1:name=systemd:/c\n0::/c\n", root);

    assertThat(groups.directories()).hasSize(3);
    assertThat(groups.areFrozen()).isTrue();
  }
}
