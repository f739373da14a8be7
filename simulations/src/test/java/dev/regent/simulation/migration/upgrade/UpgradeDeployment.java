package dev.regent.simulation.migration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.migration.Deployment;
import dev.regent.simulation.suite.RealisticDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** A deployment of an older major version, with a client that writes all the time. */
abstract class UpgradeDeployment extends Deployment {
  static final int NEWEST = Integer.getInteger("regent.to", 18);

  /** The fault tests upgrade one cluster through these versions, and then start a new one. */
  static final List<Integer> VERSIONS =
      Stream.of(12, 13, 15, 17, NEWEST)
          .filter(major -> major >= Integer.getInteger("regent.from", 12) && major <= NEWEST)
          .distinct()
          .toList();

  private static final String CONTENTS =
      "SELECT (SELECT count(*) || ' ' || sum(hashtext(t::text)::bigint) FROM large t),"
          + " (SELECT count(*) || ' ' || sum(id) FROM elsewhere),"
          + " (SELECT count(*) FROM elsewhere WHERE tags -> 'n' = '7'),"
          + " (SELECT md5(lo_get(oid)) FROM pg_largeobject_metadata)";

  private static final String CHANGING =
      "changing=written|pooled|notes|readings|s[0-9]+|large_id_seq";

  private Set<String> fingerprint = Set.of();
  private String contents = "";

  /** The roles when an upgrade begins. */
  enum Victim {
    PRIMARY,
    STANDBY,
    WITNESS
  }

  /** Returns the binaries of a major version, as .ci/run installs them. */
  static String binaries(int major) {
    return Stream.of("/usr/lib/postgresql", "/var/cache/regent/postgresql")
        .map(place -> "%s/%d/bin".formatted(place, major))
        .filter(directory -> Files.isExecutable(Path.of(directory, "pg_upgrade")))
        .findFirst()
        .orElseGet(() -> Assumptions.abort("PostgreSQL %d is needed".formatted(major)));
  }

  /** Starts plain replication, fills the database and has Regent take it over. */
  final void deploy(Path directory, int major, int megabytes, NodeId... nodes) throws IOException {
    String binaries = binaries(major);
    bootHosts(directory, nodes);
    bin = binaries;
    dataNodes.forEach(node -> hosts.run(node, "install -d -o postgres -m 700 tablespace cold"));
    startReplication();
    fill(megabytes);
    prepareTakeover();
    if (major == 12) {
      assertRefused(hosts.attempt(A, "regent adopt"), "add --upgrade-to VERSION");
      assertRefused(
          hosts.attempt(A, "regent adopt --upgrade-to 17 --bin-directory /nowhere"),
          "were not found");
      String adopt = "regent adopt --upgrade-to 17 --bin-directory " + binaries(17);
      dataNodes.forEach(node -> assertThat(hosts.run(node, adopt)).contains(upgradeCommand(17)));
    } else {
      adopt();
    }
    startDaemons();
    resume();
    hosts.write(
        CLIENT,
        "writer.sh",
        """
        for ((id = 1; ; id++)); do
          echo "INSERT INTO written VALUES ($id) RETURNING id; SELECT pg_sleep(0.02) \\g /dev/null"
        done | while sleep 0.1; do
          psql -XAtq '%s user=postgres connect_timeout=2 target_session_attrs=read-write
            keepalives_idle=2 keepalives_interval=1 keepalives_count=3'
        done >>acknowledged 2>errors
        """
            .formatted("host=%s port=%d".formatted(clientHosts(), port())));
    hosts.start(CLIENT, "writer", "bash writer.sh");
    awaitWrite();
  }

  @Override
  public String serverSettings() {
    return RealisticDatabase.settingsFile();
  }

  /** Returns whether the realistic database leaves out what logical replication cannot carry. */
  boolean isOnline() {
    return false;
  }

  /** Returns the time as a text that PostgreSQL reads back correctly under any settings. */
  final String now() {
    return query(A, "SELECT to_json(now()) #>> '{}'");
  }

  void bootHosts(Path directory, NodeId... nodes) throws IOException {
    boot(directory, nodes);
  }

  void startReplication() {
    startPlainReplication();
  }

  /** Does what the operator has to do before {@code regent adopt}. */
  void prepareTakeover() {
    configure("mode = availability", SOCKET_SETTING);
  }

  /** Returns the addresses that the client tries. */
  String clientHosts() {
    return dataNodes.stream().map(hosts::address).collect(Collectors.joining(","));
  }

  private void fill(int megabytes) {
    hosts.run(
        A,
        "psql -Xq -v ON_ERROR_STOP=1 -U postgres -p " + port(),
        """
        CREATE EXTENSION hstore;
        CREATE EXTENSION amcheck;
        CREATE TABLESPACE other LOCATION '%s/tablespace';
        CREATE TABLE written (id bigint PRIMARY KEY, at timestamptz DEFAULT clock_timestamp());
        CREATE TABLE large (id serial PRIMARY KEY, body text);
        INSERT INTO large (body) SELECT repeat(md5(n::text), 30) FROM generate_series(1, %d) n;
        CREATE TABLE elsewhere TABLESPACE other AS
          SELECT n AS id, hstore('n', n::text) AS tags FROM generate_series(1, 10000) n;
        CREATE INDEX ON elsewhere (id) TABLESPACE other;
        CREATE UNLOGGED TABLE scratch (id int PRIMARY KEY);
        INSERT INTO scratch VALUES (1);
        SELECT lo_from_bytea(4711, convert_to(repeat('large object', 10000), 'UTF8'));
        """
            .formatted(DISK, megabytes * 1024));
    database(A).build("tablespace=" + DISK + "/cold", "online=" + isOnline());
    rememberContents();
  }

  /** Takes what the first primary has now as the contents that every node must keep. */
  final void rememberContents() {
    contents = query(A, CONTENTS);
    fingerprint = database(A).fingerprint(CHANGING);
  }

  /** Compares a node's rows, definitions, roles and grants with those that were remembered. */
  final void assertSameContents(NodeId node) {
    assertThat(query(node, CONTENTS)).as("the contents on %s", node).isEqualTo(contents);
    assertThat(database(node).changesSince(fingerprint, CHANGING))
        .as("the changes on %s", node)
        .isEmpty();
  }

  private RealisticDatabase database(NodeId node) {
    return RealisticDatabase.on(hosts, node, "psql -X -U postgres -p " + port());
  }

  static String upgradeCommand(int major) {
    return "regent upgrade-postgres --to %d --bin-directory %s".formatted(major, binaries(major));
  }

  /** Waits until the client has had one more row acknowledged. */
  final void awaitWrite() {
    String before = hosts.run(CLIENT, "touch acknowledged; tail -1 acknowledged").strip();
    hosts.awaitOutput(CLIENT, "tail -1 acknowledged | grep -vx '%s'".formatted(before), "^\\d+$");
  }

  /** Returns how often an event is in a node's history. */
  final long count(NodeId node, String event) {
    return cluster.history(node).stream()
        .filter(line -> line.split(" ", -1)[2].equals(event))
        .count();
  }

  final int version(NodeId node) {
    return Integer.parseInt(query(node, "SHOW server_version_num")) / 10_000;
  }

  /** Checks that there is one primary, and that each node has the version and all the data. */
  final void assertWhole(int major) {
    NodeId primary = awaitRedundant();
    awaitWrite();
    List<String> acknowledged = hosts.run(CLIENT, "cat acknowledged").lines().toList();
    for (NodeId node : dataNodes) {
      awaitValue(node, "SELECT count(*) FROM written WHERE id = " + acknowledged.getLast(), "1");
      assertThat(version(node)).as("the version on %s", node).isEqualTo(major);
      assertThat(query(node, "SELECT pg_is_in_recovery()"))
          .isEqualTo(node.equals(primary) ? "f" : "t");
      assertSameContents(node);
      Set<String> rows = Set.copyOf(query(node, "SELECT id FROM written").lines().toList());
      assertThat(acknowledged)
          .as("the rows lost on %s", node)
          .filteredOn(id -> !rows.contains(id))
          .isEmpty();
    }
  }

  final NodeId nodeOf(Victim role, NodeId primary) {
    return switch (role) {
      case PRIMARY -> primary;
      case STANDBY -> other(primary);
      case WITNESS -> W;
    };
  }
}
