package dev.regent.agent.linux.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.linux.files.Account;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script stands in for systemd-run, because tests do not run under a systemd of their own. */
class ServiceUnitTest {
  private static final Path DATA = Path.of("/srv/my \"data\"/orders");
  private static final String QUOTED = "\"/srv/my \\\"data\\\"/orders\"";

  @TempDir private Path directory;

  @Test
  void aVolumeThatCannotBeMountedIsAnError() throws IOException {
    ServiceUnit unit = unit("case $* in *RequiresMountsFor*) exit 1 ;; esac");

    assertThatThrownBy(() -> unit.awaitMounts(List.of(DATA)))
        .hasMessageContaining(QUOTED + " could not be mounted");
  }

  @Test
  void aNodeStartsWhereSystemdRunDoesNotWork() throws IOException, InterruptedException {
    ServiceUnit unit = unit("exit 1");

    unit.awaitMounts(List.of(DATA));

    assertThat(launch(unit)).isEqualTo("guard\n");
  }

  @Test
  void theGuardsScopeStopsAfterTheServiceAndBeforeItsVolume()
      throws IOException, InterruptedException {
    ServiceUnit unit = unit("printf '%s\\n' \"$@\"");

    assertThat(launch(unit).lines())
        .contains("--scope", "Before=regent.service", "RequiresMountsFor=" + QUOTED + " \"/state\"")
        .endsWith("setsid", "--fork", "echo", "guard");
  }

  private static String launch(ServiceUnit unit) throws IOException, InterruptedException {
    GuardSettings guard =
        new GuardSettings(
            new NodeId("a"),
            DATA,
            Path.of("/run"),
            Path.of("/state"),
            Optional.empty(),
            Optional.empty(),
            GuardSettings.OWN_SESSION,
            ServerKind.POSTGRESQL,
            Account.SELF);
    List<String> command =
        new ArrayList<>(unit.inOwnScope(guard, new DatabaseName("orders")).launcher());
    command.addAll(List.of("echo", "guard"));
    // The launcher detaches the program; cat waits for its output.
    command.addAll(0, List.of("sh", "-c", "\"$@\" | cat", "sh"));
    Process launcher = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(launcher.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(launcher.waitFor()).isZero();
    return output;
  }

  private ServiceUnit unit(String script) throws IOException {
    Path program = Files.writeString(directory.resolve("systemd-run"), "#!/bin/sh\n" + script);
    assertThat(program.toFile().setExecutable(true)).isTrue();
    return new ServiceUnit("regent.service", program.toString());
  }
}
