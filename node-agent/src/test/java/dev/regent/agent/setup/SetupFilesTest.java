package dev.regent.agent.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.doctor.DistributionCluster;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetupFilesTest {
  @Test
  void theMachinesOwnPostgresRunsAgainWhenSetupFailsLate(@TempDir Path directory)
      throws IOException {
    Path cluster = Files.createDirectories(directory.resolve("17/main"));
    Path start = Files.writeString(cluster.resolve("start.conf"), "auto\n");
    Path systemctl =
        Files.writeString(directory.resolve("systemctl"), "#!/bin/sh\necho $@ >>$0.calls\n");
    assertThat(systemctl.toFile().setExecutable(true)).isTrue();
    SetupFiles files =
        new Machines(directory)
            .files("a")
            .displacing(List.of(new DistributionCluster(cluster, systemctl.toString())));
    Offer unusable =
        new Offer(new DatabaseName("orders"), "", Optional.empty(), Optional.empty(), false);

    assertThat(files.write(new NodeId("a"), unusable, Optional.empty())).isNotEmpty();
    files.undo();

    assertThat(start).hasContent("auto");
    assertThat(Files.readAllLines(directory.resolve("systemctl.calls")))
        .filteredOn(call -> call.contains("postgresql"))
        .containsExactly("stop postgresql@17-main", "start postgresql@17-main");
  }
}
