package dev.regent.agent.engine.postgres;

import dev.regent.agent.engine.container.Container;
import dev.regent.agent.linux.process.Commands;
import dev.regent.config.settings.local.ContainerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the engine's contract in Podman containers, as root. The image is built from this machine's
 * packages.
 */
@Tag("container-engine")
class ContainerEngineIT extends PostgresEngineTest {
  private static final String IMAGE = "regent-contract-" + ProcessHandle.current().pid();
  private static final AtomicInteger COUNT = new AtomicInteger();

  /** Podman's default limits are too high for a machine whose root cannot raise its own. */
  private static final List<String> OPTIONS =
      List.of("--pull=never", "--ulimit=nofile=8192:8192", "--ulimit=nproc=8192:8192");

  @BeforeAll
  static void makeImage(@TempDir Path tree) throws IOException {
    Commands.run(
        List.of(
            "bash",
            "-ec",
            "source $0; make_tree $1/root postgresql-$2;"
                + " getent passwd postgres >>$1/root/etc/passwd;"
                + " tar -c -C $1/root . | podman import - $3",
            Path.of("src/package/debian-tree").toAbsolutePath().toString(),
            tree.toString(),
            Programs.chosen().getName(3).toString(),
            IMAGE));
  }

  @AfterAll
  static void removeImageAndContainers() throws IOException {
    Commands.run(List.of("podman", "rmi", "--force", IMAGE));
  }

  @Override
  public Optional<Container> container(Path place) throws IOException {
    Container container =
        new Container(
            new ContainerSettings("podman", IMAGE + "-" + COUNT.incrementAndGet()),
            Files.getAttribute(place, "unix:uid").toString(),
            programs(place),
            List.of(place));
    container.call(container.making(IMAGE, OPTIONS), Duration.ofMinutes(5));
    return Optional.of(container);
  }
}
