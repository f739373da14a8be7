package dev.regent.simulation.backup;

import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.stream.Stream;

/** The WAL segments in a test cluster's repository. */
final class WalSegments {
  private WalSegments() {}

  /** Completes the current segment, and returns its file once it is in the archive. */
  static Path archive(BackedUpCluster cluster) throws SQLException, IOException {
    String name = cluster.value("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
    cluster.run("SELECT pg_create_restore_point('test'); SELECT pg_switch_wal()");
    Await.until(BackedUpCluster.LIMIT, name + " is archived", () -> isArchived(cluster, name));
    try (Stream<Path> files = Files.walk(cluster.repository().resolve("archive"))) {
      return files
          .filter(file -> file.getFileName().toString().startsWith(name + "-"))
          .findFirst()
          .orElseThrow();
    }
  }

  private static boolean isArchived(BackedUpCluster cluster, String name) {
    Path status = cluster.primary().dataDirectory().resolve("pg_wal/archive_status");
    return Files.exists(status.resolve(name + ".done"));
  }
}
