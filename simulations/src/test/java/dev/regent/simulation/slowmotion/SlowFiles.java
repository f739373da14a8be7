package dev.regent.simulation.slowmotion;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.Shell;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

/**
 * Slows down file access on a node, through a library that its daemon and all of the daemon's
 * descendants preload. A slowed process still advances, and still notices signals and broken
 * connections, as it would on a large database.
 */
final class SlowFiles {
  private static final String SOURCE = "src/test/resources/slow-motion/slow_files.c";

  private final Path directory;
  private final Path library;

  /**
   * Delays each read and write of some processes in some files.
   *
   * @param process a part of the command line or of PostgreSQL's process title
   * @param path a part of the file's path
   */
  record Rule(Duration delay, String process, String path) {}

  /** Compiles the library into a new directory. */
  SlowFiles(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.library = directory.resolve("slow_files.so");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    Shell.run(List.of("cc", "-shared", "-fPIC", "-O", "-o", library.toString(), SOURCE));
  }

  /** Returns the words that go before the command of a node's daemon. */
  List<String> launcher(NodeId node) {
    return List.of(
        "env",
        "LD_PRELOAD=" + library,
        "SLOW_FILES_RULE=" + ruleFile(node),
        "SLOW_FILES_SIGN=" + signFile(node));
  }

  /** Replaces the node's rule. */
  void slow(NodeId node, Rule rule) {
    try {
      Files.writeString(
          ruleFile(node),
          "%d|%s|%s".formatted(rule.delay().toMillis(), rule.process(), rule.path()));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  void release(NodeId node) {
    var _ = ruleFile(node).toFile().delete();
  }

  /** Returns whether a process of the node is being delayed now, or is within the limit. */
  boolean isDelaying(NodeId node, Duration limit) {
    File sign = signFile(node).toFile();
    var _ = sign.delete();
    return Await.holds(limit, sign::exists);
  }

  private Path ruleFile(NodeId node) {
    return directory.resolve(node + ".rule");
  }

  private Path signFile(NodeId node) {
    return directory.resolve(node + ".sign");
  }
}
