package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.harness.hosts.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * On three machines under systemd, while clients write: backups run through two failovers, the
 * clients' table is dropped, and a restore brings back exactly its rows. This happens first with a
 * shared directory and then with an S3 server. A subclass chooses the release of Debian.
 */
@Tag("backup-systemd")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
abstract class BackupAndRestoreSteps extends ObservedCluster {
  private static final String VIP = "host=" + Topology.VIP;
  private static final String CONTENT =
      "count(*), md5(string_agg(format($$%s %s$$, writer, sequence), $$,$$"
          + " ORDER BY writer, sequence)) FROM writes";
  private static final String FREEZE_ARCHIVER =
      "kill -STOP $(sudo -u postgres psql -XAt -h /run/regent/orders/postgres"
          + " -c \"SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'\")";
  private static final Pattern COPY = Pattern.compile("-h (\\S+) -p (\\d+)");

  private final String release;
  private final int postgres;

  BackupAndRestoreSteps(String release, int postgres) {
    this.release = release;
    this.postgres = postgres;
  }

  @Override
  final SystemdHosts bootHosts(Topology topology, Path directory) throws IOException {
    return SystemdHosts.boot(topology, directory, release, System.out::println);
  }

  @Override
  protected void start(Path directory) throws IOException {
    boot("backup" + postgres, DATA_NODES, directory);
    install();
    create();
    assertThat(query(VIP, "SHOW server_version")).startsWith(postgres + ".");
    assertThat(hosts.run(primary(), "regent doctor || true"))
        .containsPattern("pgbackrest .* supports PostgreSQL " + postgres);
  }

  @Test
  @Order(1)
  void withASharedDirectory() throws IOException {
    DATA_NODES.forEach(node -> hosts.run(node, "install -d -o postgres /srv/shared/pg /srv/own"));
    assertThatThrownBy(() -> hosts.run(A, "regent backup setup --repository /srv/own"))
        .hasMessageContaining("all data nodes must share the same storage");

    backUpAndRestore("--repository /srv/shared/pg", drop -> "--to " + drop.time());
  }

  @Test
  @Order(2)
  void withAnS3Server(@TempDir Path directory) throws IOException {
    try (S3Server server = new S3Server(hosts.network().topology(), directory)) {
      for (NodeId node : DATA_NODES) {
        hosts.run(node, "cat >/etc/s3.pem", Files.readString(server.certificate()));
        hosts.run(node, "echo %s %s >>/etc/hosts".formatted(server.address(), S3Server.NAME));
      }
      hosts.run(A, "cat >s3.conf", server.options("/etc/s3.pem") + "repo1-cipher-pass=test\n");
      server.createBucket();
      String place = "--repository s3://%s/orders --options-file ".formatted(S3Server.BUCKET);
      String wrongKey = "<(sed s/secret=/secret=wrong/ s3.conf)";
      assertThatThrownBy(() -> hosts.run(A, "regent backup setup " + place + wrongKey))
          .hasMessageContaining("the storage server denies access");

      backUpAndRestore(place + "s3.conf", drop -> "--before-xid " + drop.xid());

      for (NodeId node : ALL) {
        assertThat(hosts.run(node, "journalctl -q -o cat; cat /var/log/regent/*.log; ps axww"))
            .doesNotContain(server.secret());
      }
    }

    assertThatThrownBy(() -> hosts.run(A, "regent restore --to latest"))
        .hasMessageContaining("the repository cannot be reached");
    assertThat(query(VIP, "SELECT pg_is_in_recovery()")).isEqualTo("f");
  }

  /** The transaction that dropped the table, and the table's content at that moment. */
  private record Drop(String time, String xid, String content) {}

  /** The observation also checks that every acknowledged row is there at the end. */
  private void backUpAndRestore(String repository, Function<Drop, String> target)
      throws IOException {
    observe(
        "back up, fail over twice, and restore",
        () -> {
          hosts.run(A, "regent backup setup " + repository);
          failOverDuringABackup();
          failOverDuringABackup();
          assertThat(hosts.run(B, "regent backup list"))
              .containsOnlyOnce("restorable from")
              .doesNotContain("gap", "not usable");

          Drop drop = dropTable();
          query(VIP, "CREATE TABLE later ()");
          Matcher copy = COPY.matcher(hosts.run(A, "regent restore " + target.apply(drop)));
          assertThat(copy.find()).isTrue();
          String connection = "host=%s port=%s".formatted(copy.group(1), copy.group(2));
          assertThat(query(connection, "SELECT " + CONTENT)).isEqualTo(drop.content());

          hosts.run(A, "regent restore --accept --accept-data-loss");
          assertThat(query(VIP, "SELECT to_regclass($$later$$) IS NULL")).isEqualTo("t");
        });
    awaitBackup();
    hosts.await(W, "regent status | grep 'restorable .* to the present'");
  }

  /** The backup cannot end before the power is cut, because the archiver is frozen. */
  private void failOverDuringABackup() throws IOException {
    awaitRedundant();
    NodeId old = primary();
    hosts.await(old, FREEZE_ARCHIVER);
    hosts.run(old, "regent backup now --no-wait");
    hosts.await(old, "pgrep -f '^pgbackrest .* backup '");

    hosts.cutPower(old);

    awaitBackup();
    assertThat(primary()).isNotEqualTo(old);
    hosts.powerOn(old);
    awaitRedundant();
  }

  private void awaitBackup() {
    hosts.await(W, "regent status | grep 'last backup' | grep -v 'is running'");
    assertThat(hosts.run(W, "regent history --limit 200")).doesNotContain("backup-failed");
  }

  /** The lock lets the clients' open transactions end, so that the content is exact. */
  private Drop dropTable() {
    String[] fields =
        query(
                VIP,
                "LOCK writes; SELECT to_json(clock_timestamp()) #>> $${}$$, txid_current(), "
                    + CONTENT
                    + "; DROP TABLE writes")
            .split("\\|", 3);
    assertThat(fields[2]).as("the number of rows").matches("[1-9]\\d+\\|.*");
    return new Drop(fields[0], fields[1], fields[2]);
  }
}
