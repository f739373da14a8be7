package dev.regent.simulation.systemd;

import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The cluster on which the procedures of the security page run. It has the data nodes b and c and
 * the witness w. The former primary a has lost its power, and stands for a stolen machine.
 */
abstract class SecuredMachines extends PackagedCluster {
  static final List<NodeId> NODES = List.of(B, C, W);
  static final String KEY_FILE = "/var/lib/regent/node-key.pem";
  static final String SECRETS = "/var/lib/regent/secrets";
  static final String JOURNAL = "journalctl -q -o cat -u regent";
  static final String REDUNDANT = "(\\w+) is the primary, redundant";

  /** A sed script that turns cluster.conf into that of an open cluster. */
  static final String WITHOUT_KEYS = "/security.keys [{]/,/[}]/d; /postgres-tls/d";

  private static final String REMOTE_SESSIONS =
      "usename ~ '^regent' AND client_addr << '192.0.2.0/24'";

  /** The roles that {@link #awaitRedundant} found. */
  NodeId primary;

  NodeId standby;

  @Override
  protected final void start(Path directory) throws IOException {
    require("curl", "curl");
    boot("security", List.of(A, B, C), directory);
    install();
    setUp();
    admitClients();
    trustAuthorityOf(A);
    invite().join();
    List.of(B, W).forEach(node -> copy(CLUSTER_FILE, A, node));
    hosts.awaitOutput(W, "regent status", "a is the primary, redundant(?s:.*)^ *c .*streaming");
    hosts.cutPower(A);
    writeRow();
  }

  final String api(NodeId node) {
    return "https://%s:7481/api/v1/databases/orders".formatted(hosts.address(node));
  }

  /** Returns curl's arguments for a request through root's socket on a node. */
  final String throughSocket(NodeId node, String path) {
    return "--unix-socket %s http://regent/api/v1/databases/orders%s"
        .formatted(hosts.file(node, "/run/regent/root.d/http.sock"), path);
  }

  /** Applies a sed script to cluster.conf on these nodes. */
  final void edit(List<NodeId> nodes, String script) {
    nodes.forEach(node -> hosts.run(node, "sed -Ei -f - " + CLUSTER_FILE, script + "\n"));
  }

  final void copy(String path, NodeId from, NodeId to) {
    hosts.write(to, path, hosts.run(from, "cat " + path));
  }

  final void restart(NodeId... nodes) {
    List.of(nodes).forEach(node -> hosts.run(node, "systemctl restart regent"));
  }

  final void setLink(NodeId node, boolean up) {
    hosts.network().setCarrier(node.name(), up);
  }

  /** Returns the output of {@code regent status}. */
  final String awaitRedundant() {
    String status = hosts.awaitOutput(B, "regent status", REDUNDANT);
    String name = Pattern.compile(REDUNDANT).matcher(status).results().toList().getFirst().group(1);
    primary = new NodeId(name);
    standby = primary.equals(B) ? C : B;
    return status;
  }

  /** Uses a new connection, because an old one would outlive wrong passwords and certificates. */
  final String awaitReplication() {
    awaitRedundant();
    query(
        primary,
        "SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE usename = 'regent_repl'");
    awaitValue(standby, "SELECT max(id) FROM rows", "^" + writeRow() + "$");
    return awaitRedundant();
  }

  final void awaitValue(NodeId node, String sql, String pattern) {
    hosts.awaitOutput(node, psql(sql), pattern);
  }

  /** Waits until the standby and Regent's own sessions connect as a mode of TLS requires. */
  final void awaitTls(String sslMode, String channelBinding, boolean encrypted) {
    // A session from before the server had TLS would continue without it.
    query(
        primary, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE " + REMOTE_SESSIONS);
    awaitValue(
        standby,
        "SELECT conninfo FROM pg_stat_wal_receiver",
        "channel_binding=%s .*sslmode=%s ".formatted(channelBinding, sslMode));
    awaitValue(
        primary,
        "SELECT string_agg(DISTINCT ssl::text, '') FROM pg_stat_ssl JOIN pg_stat_activity"
            + " USING (pid) WHERE "
            + REMOTE_SESSIONS,
        "^" + encrypted + "$");
  }

  /** Logs in at the primary from the standby, with the password that the stolen machine has. */
  final String logInWithStolenPassword(String role) {
    String password = hosts.run(A, "cat %s/%s.password".formatted(SECRETS, role));
    hosts.run(standby, "umask 077; cat >pass", "*:*:*:*:" + password);
    return hosts
        .attempt(
            standby,
            ("psql -XAtqw 'host=%s user=%s replication=%s passfile=pass dbname=postgres'"
                    + " -c 'SHOW ssl'")
                .formatted(hosts.address(primary), role, role.equals("regent_repl")))
        .output()
        .strip();
  }
}
