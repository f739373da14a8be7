package dev.regent.simulation.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.SubCommands;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.Typed;
import dev.regent.simulation.demo.LocalPlans;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A real cluster on loopback addresses, with a directory for its backups. */
public final class BackedUpCluster implements AutoCloseable {
  public static final Duration LIMIT = Duration.ofMinutes(3);

  private final LocalCluster cluster;
  private final Path directory;

  /** What a command printed, and its exit code. */
  public record Ran(int code, String out, String err) {
    /** The output of a command that must have succeeded. */
    public String succeeded() {
      assertThat(code).as(out + err).isZero();
      return out;
    }

    /** The error of a command that must have failed. */
    public String failed() {
      assertThat(code).as(out + err).isNotZero();
      return err;
    }
  }

  private BackedUpCluster(Path directory) throws IOException {
    this.directory =
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    this.cluster = new LocalCluster(LocalPlans.threeNodes(directory), _ -> {});
  }

  /** Starts a cluster, sets up its backups, and waits for the first one. */
  public static BackedUpCluster start(Path directory) throws IOException {
    BackedUpCluster started = startWithoutBackups(directory);
    try {
      started.regent("backup", "setup", "--repository", "" + started.repository()).succeeded();
      started.awaitRedundant();
      return started;
    } catch (RuntimeException | AssertionError failed) {
      started.close();
      throw failed;
    }
  }

  /**
   * Starts a cluster whose {@link #repository} is empty. The test is skipped without pgBackRest.
   */
  public static BackedUpCluster startWithoutBackups(Path directory) throws IOException {
    assumeTrue(Shell.has("pgbackrest"), "pgbackrest is needed");
    BackedUpCluster started = new BackedUpCluster(directory);
    try {
      started.cluster.start(false, DaemonCommand.own(Optional.empty()));
      started.cluster.awaitReady();
      started.makeDirectory("repository");
      return started;
    } catch (IOException | RuntimeException failed) {
      started.close();
      throw failed;
    }
  }

  /** Makes a directory beside the cluster's own, which belongs to PostgreSQL's user. */
  public Path makeDirectory(String name) throws IOException {
    Path made = Files.createDirectory(directory.resolve(name));
    return Files.setOwner(made, Files.getOwner(cluster.servers().getFirst().dataDirectory()));
  }

  /** Runs a program, which must succeed, as PostgreSQL's user. */
  public void asPostgres(String... command) {
    new PostgresBinaries(Path.of("/usr/bin"), cluster.programs().osUser())
        .run(directory.resolve("programs.log"), "env", List.of(command));
  }

  public LocalCluster cluster() {
    return cluster;
  }

  public Path repository() {
    return directory.resolve("repository");
  }

  /** Runs a command that contacts the cluster's nodes. */
  public Ran regent(String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    cluster.plan().urls().forEach(url -> words.addAll(List.of("--url", url.toString())));
    Typed typed = new Typed();
    SubCommand command = SubCommands.all().find(words.removeFirst()).orElseThrow();
    int code = command.run(words, typed.in(directory));
    return new Ran(code, typed.said(), typed.complained());
  }

  public Server primary() {
    NodeId node =
        Await.some(LIMIT, "a primary", () -> cluster.status().flatMap(ClusterStatus::primary));
    return cluster.servers().stream().filter(it -> it.node().equals(node)).findAny().orElseThrow();
  }

  /** Runs a query as a superuser on the primary, and returns its first value. */
  public String value(String query) throws SQLException {
    try (Sql sql = Sql.at(primary(), cluster.superuser(), Sql.Patience.LONG)) {
      return sql.value(query);
    }
  }

  /** Runs a statement as a superuser on the primary. */
  public void run(String statement) throws SQLException {
    try (Sql sql = Sql.at(primary(), cluster.superuser(), Sql.Patience.LONG)) {
      sql.run(statement);
    }
  }

  /** Completes a WAL segment, and returns its name. */
  public String switchWal() throws SQLException {
    value("SELECT pg_create_restore_point('test')");
    return value("SELECT pg_walfile_name(pg_switch_wal() - 1)");
  }

  /** Completes a WAL segment, and waits until it is in the archive. */
  public void awaitArchived() throws SQLException {
    awaitTrue("SELECT last_archived_wal >= '%s' FROM pg_stat_archiver".formatted(switchWal()));
  }

  public void awaitTrue(String query) {
    Await.until(
        LIMIT,
        query,
        () -> {
          try {
            return value(query).equals("t");
          } catch (SQLException failed) {
            throw new AssertionError(failed);
          }
        });
  }

  public void awaitRedundant() {
    Await.until(
        LIMIT, "redundant", () -> cluster.status().filter(ClusterStatus::redundant).isPresent());
  }

  @Override
  public void close() throws IOException {
    cluster.close();
    new ClusterFiles(cluster.plan()).clear();
  }
}
