package dev.regent.simulation.harness.cluster;

import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A release's Debian package, unpacked into a directory. Daemons are started with the package's own
 * {@code bin/regent}.
 */
public record UnpackedPackage(Path program) implements DaemonStart {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /** Unpacks the package, and writes its class-data archive as an installation does. */
  public static UnpackedPackage of(Path file, Path directory) {
    Shell.run(List.of("dpkg-deb", "--extract", file.toString(), directory.toString()));
    Path program = directory.resolve("usr/lib/regent/program");
    String archiver = program.resolve("bin/archive-classes").toString();
    Shell.run(archiver, List.of(archiver), "", LIMIT);
    return new UnpackedPackage(program);
  }

  public String version() throws IOException {
    return Files.readString(program.resolve("version")).strip();
  }

  @Override
  public Process start(NodePlan node) throws IOException {
    List<String> command = new ArrayList<>();
    node.network().ifPresent(name -> command.addAll(List.of("ip", "netns", "exec", name)));
    command.addAll(
        List.of(
            "setsid",
            program.resolve("bin/regent").toString(),
            "node",
            "--config",
            node.files().configuration().toString()));
    return DaemonStart.logged(node, command);
  }
}
