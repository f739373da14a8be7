package dev.regent.agent.daemon.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeDirectoriesTest {
  @TempDir Path top;

  @Test
  void theFilesOfAnOlderReleaseAreClosedAndOthersStayAsTheyAre() throws IOException, Refused {
    List<Path> secret =
        List.of(
            readable("state/journal.sqlite.aside"),
            readable("state/orders/agent.order"),
            readable("state/orders/agent.order.new"),
            readable("run/orders/guard.log"));
    Path other = readable("state/orders/notes");
    Files.createSymbolicLink(top.resolve("state/orders/agent.settings"), other);

    new NodeDirectories(top.resolve("state"), top.resolve("run"), top.resolve("log")).prepare();

    assertThat(secret).allSatisfy(file -> assertThat(mode(file)).isEqualTo("rw-------"));
    assertThat(mode(other)).isEqualTo("rw-r--r--");
    assertThat(mode(top.resolve("run"))).endsWith("x");
  }

  private Path readable(String name) throws IOException {
    Path file = top.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.setPosixFilePermissions(
        Files.createFile(file), PosixFilePermissions.fromString("rw-r--r--"));
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
