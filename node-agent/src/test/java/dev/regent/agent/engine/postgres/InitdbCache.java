package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.linux.files.TestFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the bootstrap job once for each kind of node, and gives later tests a copy of its result.
 * Nodes with different names still get different system identifiers.
 */
final class InitdbCache {
  private static final Map<List<Object>, Path> COPIES = new ConcurrentHashMap<>();

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(InitdbCache::clear));
  }

  private InitdbCache() {}

  static void bootstrap(TestNode node) {
    PostgresSettings settings = node.latest;
    Path data = settings.dataDirectory();
    if (Files.exists(data, LinkOption.NOFOLLOW_LINKS)) {
      node.must(new Job.Bootstrap());
      return;
    }
    List<Object> kind =
        List.of(node.id, settings.database(), settings.binDirectory(), settings.extraSettings());
    Path cached = COPIES.computeIfAbsent(kind, _ -> bootstrapAndKeep(node));
    if (!Files.exists(data)) {
      copy(cached, data);
    }
  }

  private static Path bootstrapAndKeep(TestNode node) {
    node.must(new Job.Bootstrap());
    try {
      Path kept = Files.createTempDirectory("regent-initdb-");
      Files.delete(kept); // cp creates it again, with the owner and mode of the original.

      copy(node.latest.dataDirectory(), kept);
      return kept;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static void copy(Path from, Path to) {
    try {
      Process copy = new ProcessBuilder("cp", "-a", from.toString(), to.toString()).start();
      assertThat(copy.onExit().join().exitValue()).as("cp -a %s %s", from, to).isZero();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static void clear() {
    try {
      for (Path data : COPIES.values()) {
        TestFiles.deleteTree(data);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
