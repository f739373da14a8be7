package dev.regent.agent.linux.address.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.linux.process.Libc;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/**
 * Five network namespaces: two holders and a client on one subnet, and a client behind a router.
 * Each lasts as long as a process that ends with the test's JVM.
 */
final class TestNetwork implements AutoCloseable {
  static final String DEVICE = "lan0";

  private static final String JOIN =
      """
      ip link set lo up; ip link set lan0 address 02:00:00:00:00:%4$02d up
      ip address add %1$s.%3$d/24 dev lan0; ip address add %2$s::%3$d/64 nodad dev lan0
      ip route add default via %1$s.1; ip route add default via %2$s::1
      cd /proc/sys/net
      echo 30000 >core/somaxconn; echo 1024 65535 >ipv4/ip_local_port_range
      [ ! -e ipv4/tcp_challenge_ack_limit ] || echo 1 >ipv4/tcp_challenge_ack_limit
      """;

  private final Map<Host, Process> hosts = new EnumMap<>(Host.class);
  private final List<Process> clients = new ArrayList<>();

  enum Host {
    ROUTER,
    OLD,
    NEW,
    NEAR,
    FAR
  }

  TestNetwork() throws Exception {
    for (Host host : Host.values()) {
      Process keeper =
          new ProcessBuilder("unshare", "--net", "sh", "-c", "echo there; exec cat").start();
      hosts.put(host, keeper);
      assumeTrue("there".equals(keeper.inputReader().readLine()), "needs network namespaces");
    }
    run(
        Host.ROUTER,
        """
        cd /proc/sys/net; echo 0 >ipv6/conf/default/accept_dad
        echo 1 >ipv4/ip_forward; echo 1 >ipv6/conf/all/forwarding
        ip link add near up type bridge mcast_snooping 0
        ip link add far up type bridge mcast_snooping 0
        ip address add 198.51.100.1/24 dev near; ip address add 2001:db8:5::1/64 dev near
        ip address add 203.0.113.1/24 dev far; ip address add 2001:db8:6::1/64 dev far
        """);
    join(Host.OLD, "near", JOIN.formatted("198.51.100", "2001:db8:5", 2, 2));
    join(Host.NEW, "near", JOIN.formatted("198.51.100", "2001:db8:5", 3, 3));
    join(Host.NEAR, "near", JOIN.formatted("198.51.100", "2001:db8:5", 4, 4));
    join(Host.FAR, "far", JOIN.formatted("203.0.113", "2001:db8:6", 2, 5));
  }

  private void join(Host host, String bridge, String script) throws Exception {
    run(
        Host.ROUTER,
        "ip link add %s up master %s type veth peer name %s netns %d"
            .formatted(host, bridge, DEVICE, pid(host)));
    run(host, script);
  }

  /** Makes a host silent. The others are not told. */
  void unplug(Host host) throws Exception {
    run(Host.ROUTER, "ip link set " + host + " nomaster");
  }

  void run(Host host, String script) throws Exception {
    var shell = new ProcessBuilder("nsenter", "--net=" + namespace(host), "sh", "-ec", script);
    Process process = shell.redirectErrorStream(true).start();
    String output = process.inputReader().readAllAsString();
    assertThat(process.waitFor()).as(output).isZero();
  }

  /** Starts a process that opens connections and keeps them, so that the JVM needs no files. */
  void keepConnections(Host host, InetAddress server, int port, int count) throws IOException {
    String script =
        "for _ in {1..%d}; do exec {fd}<>/dev/tcp/%s/%d || exit; done; echo open; read"
            .formatted(count, server.getHostAddress(), port);
    Process client =
        new ProcessBuilder("nsenter", "--net=" + namespace(host), "bash", "-c", script)
            .redirectErrorStream(true)
            .start();
    clients.add(client);
    assertThat(client.inputReader().readLine()).isEqualTo("open");
  }

  /** Sockets and threads that the work creates belong to the host. */
  <T> T on(Host host, Callable<T> work) throws Exception {
    var task =
        new FutureTask<>(() -> {
          assertThat(Libc.joinNetwork(namespace(host))).isTrue();
          return work.call();
        });
    Thread.ofPlatform().start(task);
    return task.get();
  }

  /** Returns one of the host's TCP counters, such as InSegs. */
  long counter(Host host, String name) throws IOException {
    List<List<String>> rows =
        Files.readAllLines(Path.of("/proc/" + pid(host), "net/snmp")).stream()
            .filter(line -> line.startsWith("Tcp:"))
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    return Long.parseLong(rows.getLast().get(rows.getFirst().indexOf(name)));
  }

  private Path namespace(Host host) {
    return Path.of("/proc/" + pid(host), "ns/net");
  }

  private long pid(Host host) {
    return Objects.requireNonNull(hosts.get(host)).pid();
  }

  @Override
  public void close() {
    clients.forEach(Process::destroyForcibly);
    hosts.values().forEach(Process::destroyForcibly);
  }
}
