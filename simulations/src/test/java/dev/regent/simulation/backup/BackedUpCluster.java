package dev.regent.simulation.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.SubCommands;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.Typed;
import dev.regent.simulation.demo.LocalPlans;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.FreePorts;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.suite.RealisticDatabase;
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
  private String passphrase = "";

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
      String printed =
          started.regent("backup", "setup", "--repository", "" + started.repository()).succeeded();
      started.passphrase = printed.replaceFirst("(?s).*repo1-cipher-pass=(\\w+).*", "$1");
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

  /** Makes a repository whose stanza belongs to another database cluster. */
  public Path foreignRepository(String name, String... variables) throws IOException {
    Path foreign = makeDirectory(name);
    Path data = makeDirectory(name + "-data");
    asPostgres("" + cluster.programs().directory().resolve("initdb"), "--no-sync", "-D", "" + data);
    List<String> command = new ArrayList<>(List.of(variables));
    command.addAll(List.of("pgbackrest", "--no-config", "--stanza=demo"));
    command.addAll(List.of("--repo1-path=" + foreign, "--pg1-path=" + data, "--no-online"));
    command.addAll(List.of("--lock-path=" + foreign.resolve("lock"), "--log-level-file=off"));
    command.add("stanza-create");
    asPostgres(command.toArray(String[]::new));
    return foreign;
  }

  /** Returns the options of an S3 server on this machine that is not running. */
  public static String stoppedS3Server() {
    return "repo1-s3-endpoint=127.0.0.1\nrepo1-storage-port=%d\nrepo1-s3-uri-style=path\n"
            .formatted(new FreePorts().find(9400, List.of("127.0.0.1")))
        + "repo1-s3-region=here\nrepo1-s3-key=key-id\nrepo1-s3-key-secret=hush\nio-timeout=1";
  }

  /** Stops the primary's archiver with a signal, and returns its process ID. */
  public long freezeArchiver() throws SQLException {
    long archiver =
        Long.parseLong(value("SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'"));
    Signals.freeze(archiver);
    return archiver;
  }

  /** Returns the passphrase that the setup in {@link #start} has printed. */
  public String passphrase() {
    return passphrase;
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

  /** Returns the realistic database on the present primary. A suite builds it once. */
  public RealisticDatabase realistic() {
    Endpoint at = primary().endpoint();
    return RealisticDatabase.at(at.host(), at.port(), cluster.superuser());
  }
}
