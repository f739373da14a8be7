package dev.regent.agent.guard.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.linux.files.Account;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The guard notices every change among the data directory's processes, although it skips scans
 * (H3).
 */
class ServerProbeTest {
  private final ServerProbe probe = new ServerProbe();
  private final List<Process> started = new ArrayList<>();
  @TempDir Path data;
  private long known;

  @BeforeEach
  void findTheFirstProcess() throws IOException {
    known = start();
    Files.writeString(data.resolve("postmaster.pid"), known + "\n");
    assertThat(probe(1)).containsExactly(known);
  }

  @AfterEach
  void stopAll() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Test
  void findsAProcessThatReplacesThePidFileAtOnce() throws IOException {
    long other = start();
    Files.writeString(data.resolve("postmaster.pid"), other + "\n");
    assertThat(probe(1)).containsExactlyInAnyOrder(known, other);
  }

  @Test
  void findsAnyOtherProcessAtTheTenthProbe() throws IOException {
    long other = start();
    for (int count = 1; count < 10; count++) {
      assertThat(probe(1)).containsExactly(known);
    }
    assertThat(probe(1)).containsExactlyInAnyOrder(known, other);
  }

  @Test
  void scansInEveryNewEpoch() throws IOException {
    long other = start();
    assertThat(probe(2)).containsExactlyInAnyOrder(known, other);
  }

  @Test
  void noticesTheEndOfTheKnownProcessAtOnce() {
    stopAll();
    assertThat(probe(1)).isEmpty();
  }

  private long start() throws IOException {
    started.add(new ProcessBuilder("cat").directory(data.toFile()).start());
    return started.getLast().pid();
  }

  private List<Long> probe(long epoch) {
    var settings =
        new GuardSettings(
            new NodeId("a"),
            data,
            data,
            data,
            Optional.empty(),
            Optional.empty(),
            GuardSettings.OWN_SESSION,
            ServerKind.POSTGRESQL,
            Account.SELF);
    return probe.at(data, settings, new byte[0], epoch).roots();
  }
}
