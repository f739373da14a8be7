package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.harness.cluster.DaemonCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The daemons of a test start from an archive of classes, as installed ones do, which is quicker.
 * It is made once for all tests.
 */
public final class ArchivedClasses implements BeforeAllCallback {
  private static final Path LISTED = Path.of("../node-agent/src/package/node-classes");

  @Override
  public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
    make();
  }

  private static synchronized void make() throws IOException, InterruptedException {
    if (System.getProperty(DaemonCommand.ARCHIVE) != null) {
      return;
    }
    Path directory = Files.createTempDirectory("regent-classes-");
    Path list = directory.resolve("classes");
    Path archive = directory.resolve("node.jsa");
    Path log = directory.resolve("log");
    List.of(directory, list, archive, log).forEach(made -> made.toFile().deleteOnExit());
    List<String> names = new ArrayList<>();
    names.addAll(Files.readAllLines(Path.of(System.getProperty("java.home"), "lib", "classlist")));
    names.addAll(Files.readAllLines(LISTED));
    Files.write(list, names);
    List<String> flags =
        List.of(
            "-Xmx256m",
            "-Xmn64m",
            "-Xshare:dump",
            "-XX:SharedClassListFile=" + list,
            "-XX:SharedArchiveFile=" + archive);
    DaemonCommand java = new DaemonCommand(DaemonCommand.ownJars(), Optional.empty());
    Process dump =
        new ProcessBuilder(java.of(Optional.empty(), flags, List.of()))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    assertThat(dump.waitFor()).as(Files.readString(log)).isZero();
    System.setProperty(DaemonCommand.ARCHIVE, archive.toString());
  }
}
