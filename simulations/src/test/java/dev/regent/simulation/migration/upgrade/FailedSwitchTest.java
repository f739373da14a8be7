package dev.regent.simulation.migration.upgrade;

import static dev.regent.simulation.backup.BackedUpCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.backup.BackedUpCluster;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.suite.RealisticDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@Tag("process")
@Tag("failed-switch")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@DisplayName("U4: an operator can undo a switch to a version that does not start")
class FailedSwitchTest {
  private static final String VERSION = "SHOW server_version_num";
  private static final String TO = String.valueOf(UpgradeDeployment.NEWEST);

  @Test
  void theOldVersionServesAgainAfterEachKindOfUpgrade(@TempDir Path directory) throws Exception {
    Path real = Path.of(UpgradeDeployment.binaries(Integer.parseInt(TO)));
    try (BackedUpCluster cluster = BackedUpCluster.startWithoutBackups(directory)) {
      String broken = brokenBinaries(real, directory.resolve("bin"), cluster).toString();
      cluster
          .regent(
              "settings",
              "set",
              "wal_level=logical",
              "max_wal_senders=20",
              "max_replication_slots=20",
              "max_worker_processes=16")
          .succeeded();
      databaseOn(cluster, cluster.primary()).build("online=true");
      Set<String> contents = databaseOn(cluster, cluster.primary()).fingerprint();
      String version = cluster.value(VERSION);

      upgrade(cluster, "--to", TO, "--bin-directory", broken, "--no-wait");
      abort(cluster, contents);
      assertThat(cluster.value(VERSION)).isEqualTo(version);

      upgrade(cluster, "--to", TO, "--bin-directory", broken, "--online");
      // On the standby, the old directory cannot even be renamed.
      Path standby = Scene.of(cluster.cluster()).standby().dataDirectory();
      Files.createDirectories(Path.of(standby + ".regent_version_" + version.substring(0, 2), "x"));
      upgrade(cluster, "--switch", "--no-wait");
      abort(cluster, contents);
      assertThat(cluster.value(VERSION)).isEqualTo(version);
      cluster.run("CREATE TABLE afterwards (id int)");
    }
  }

  private static void abort(BackedUpCluster cluster, Set<String> contents) {
    Await.until(
        LIMIT, "the start fails", () -> cluster.regent("status").out().contains("is broken"));
    upgrade(cluster, "--abort");
    cluster.awaitRedundant();
    for (Server server : cluster.cluster().servers()) {
      String data = server.dataDirectory().toString();
      Await.until(
          LIMIT,
          "the upgrade is cleaned up",
          () ->
              Stream.of("upgrade_ready", "upgrade_plan", "upgrade_online_plan", "version_" + TO)
                  .noneMatch(name -> Files.exists(Path.of(data + ".regent_" + name))));
      assertThat(Path.of(data + ".regent_kept")).as("a new base backup").doesNotExist();
      assertThat(databaseOn(cluster, server).changesSince(contents)).isEmpty();
    }
  }

  private static void upgrade(BackedUpCluster cluster, String... options) {
    Stream<String> command = Stream.of("upgrade-postgres", "--timeout", "4min");
    cluster.regent(Stream.concat(command, Stream.of(options)).toArray(String[]::new)).succeeded();
  }

  private static RealisticDatabase databaseOn(BackedUpCluster cluster, Server server) {
    return RealisticDatabase.at(
        server.endpoint().host(), server.endpoint().port(), cluster.cluster().superuser());
  }

  /** These binaries pass every check, and fail only in a node's live data directory. */
  private static Path brokenBinaries(Path real, Path broken, BackedUpCluster cluster)
      throws IOException {
    Files.createDirectory(broken);
    String live =
        cluster.cluster().servers().stream()
            .map(server -> "*'-D %s '*".formatted(server.dataDirectory()))
            .collect(Collectors.joining("|"));
    String failure =
        "case \"$* \" in %s) echo 'FATAL:  it is broken' >&2; exit 1;; esac".formatted(live);
    for (String name : Objects.requireNonNull(real.toFile().list())) {
      String script =
          "#!/bin/sh\n%s\nexec %s \"$@\"\n"
              .formatted(name.equals("postgres") ? failure : "", real.resolve(name));
      Files.setPosixFilePermissions(
          Files.writeString(broken.resolve(name), script),
          PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    return broken;
  }
}
