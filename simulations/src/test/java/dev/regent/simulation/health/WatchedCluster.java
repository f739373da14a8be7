package dev.regent.simulation.health;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.migration.Deployment;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A cluster with a webhook and a client that writes throughout. */
abstract class WatchedCluster extends Deployment {
  WebhookServer webhook;
  Application application;
  NodeId primary = A;

  final void startCluster(String settings) {
    configure("", SOCKET_SETTING + "\nsettings { shared_buffers = 32MB, %s }".formatted(settings));
    cluster.nodes().forEach(node -> hosts.run(node, "echo regent.profile = relaxed >>node.conf"));
    cluster.nodes().forEach(hosts::enableDaemon);
    primary = awaitRedundant();
    // The tests give commands on the witness, whose own key may only read.
    String token =
        hosts.run(A, "regent token create ann --role admin 2>&1 | grep -xE '[0-9a-f]{32}'");
    hosts.run(W, "umask 077; mkdir -p .config/regent; cat >.config/regent/token", token);
    hosts.run(
        A,
        "cat >rules; regent hba set rules",
        "local all all trust\nhost all all 192.0.2.0/24 trust\n");
    query(primary, "CREATE ROLE app LOGIN; CREATE TABLE rows (id int); GRANT ALL ON rows TO app");
    webhook = closeLater(cluster.onClient(WebhookServer::new));
    hosts.run(A, "regent notify add team --url-file /dev/stdin", address());
    application =
        closeLater(
            new Application(
                dataNodes.stream().map(hosts::address).toList(), hosts.threads(CLIENT.name())));
    application.awaitWrites();
  }

  final void powerOff(NodeId node) {
    Signals.kill(hosts.init(node).orElseThrow());
    Await.until(Launcher.WAIT_LIMIT, node + " is off", () -> hosts.init(node).isEmpty());
  }

  final String address() {
    return "http://%s:%d/private-path\n".formatted(hosts.address(CLIENT), WebhookServer.PORT);
  }

  /** Reads a resource of the database cluster from the witness. */
  final String get(String path) {
    return hosts.await(W, curl(path));
  }

  final String awaitText(String path, String pattern) {
    return Await.result(
        Launcher.WAIT_LIMIT,
        "the API shows " + pattern,
        () -> get(path),
        Pattern.compile(pattern).asPredicate());
  }

  /** Waits until Regent reports no problem, and checks that both nodes have every row. */
  final void awaitHealthy() {
    application.awaitWrites();
    awaitText("", "\"alerts\" ?: ?\\[ ?]");
    primary = awaitRedundant();
    application.awaitWrites();
    assertEveryRow();
    application.failedWrites.clear();
    application.failedQueries.clear();
  }

  final void assertEveryRow() {
    Set<String> wanted = Set.copyOf(application.acknowledged);
    for (NodeId node : dataNodes) {
      Await.result(
          Launcher.WAIT_LIMIT,
          node + " has every acknowledged row",
          () -> query(node, "TABLE rows").lines().collect(Collectors.toSet()).containsAll(wanted),
          Boolean::booleanValue);
    }
  }
}
