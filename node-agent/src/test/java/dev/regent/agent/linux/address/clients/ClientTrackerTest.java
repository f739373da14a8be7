package dev.regent.agent.linux.address.clients;

import static dev.regent.agent.linux.address.clients.TestNetwork.Host.FAR;
import static dev.regent.agent.linux.address.clients.TestNetwork.Host.NEAR;
import static dev.regent.agent.linux.address.clients.TestNetwork.Host.NEW;
import static dev.regent.agent.linux.address.clients.TestNetwork.Host.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.Await;
import dev.regent.agent.linux.address.VirtualAddress;
import dev.regent.agent.linux.address.clients.TestNetwork.Host;
import dev.regent.agent.linux.address.clients.core.KnownClients;
import dev.regent.config.settings.VipSettings;
import dev.regent.protocol.MonotonicTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** E2 with real kernels. The two holders pass their messages to each other directly. */
@Tag("process")
@Isolated
class ClientTrackerTest {
  private static final String IPV4 = "198.51.100.77/24";
  private static final String IPV6 = "2001:db8:5::77/64";
  private static final int PORT = 5432;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
  private final List<byte[]> messages = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();

  /** The old holder's clock stands still, so it reads the kernel's table only once. */
  private final ClientTracker.Link oldLink =
      new ClientTracker.Link(
          this::deliver, Path.of("/nonexistent"), () -> MonotonicTime.ZERO, this::warn);

  private TestNetwork network;
  private volatile ClientTracker standby = new ClientTracker(oldLink);
  private String address = IPV4;

  @TempDir Path directory;

  @BeforeEach
  void createNetwork() throws Exception {
    network = new TestNetwork();
    opened.add(network);
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable one : opened.reversed()) {
      one.close();
    }
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {IPV4, IPV6})
  void oldAndNewConnectionsEndAlsoBehindARouter(String vip) throws Exception {
    serve(vip);
    List<SocketChannel> clients = new ArrayList<>(connect(NEAR, 3));
    clients.addAll(connect(FAR, 3));
    publish(6);
    clients.addAll(connect(NEAR, 3));
    clients.addAll(connect(FAR, 3));
    Await.until(LIMIT, "the new connections are reported", () -> known().all().size() == 12);

    network.unplug(OLD);
    assertThat(clients).noneMatch(ClientTrackerTest::isReset);
    takeOver();

    awaitReset(clients);
  }

  @ParameterizedTest
  @ValueSource(strings = {IPV4, IPV6})
  void aClientNeedNotWaitForItsNextRetransmission(String vip) throws Exception {
    serve(vip);
    network.run(
        FAR,
        "for v in 4 6; do ip -$v route change $(ip -$v route show default) rto_min 100s; done");
    SocketChannel client = connect(FAR, 1).getFirst();
    publish(1);
    network.unplug(OLD);
    client.write(ByteBuffer.allocate(1));

    takeOver();

    awaitReset(List.of(client));
    assertThat(network.counter(FAR, "RetransSegs")).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {IPV4, IPV6})
  void aClientThatMissedTheAnnouncementIsReachedByALaterRound(String vip) throws Exception {
    serve(vip);
    List<SocketChannel> clients = connect(NEAR, 1);
    publish(1);
    String entry = host().getHostAddress() + " dev lan0";
    network.run(NEAR, "ip neigh replace " + entry + " lladdr 02:00:00:00:00:02 nud permanent");
    network.run(
        NEW,
        """
        ip neigh add 198.51.100.4 dev lan0 lladdr 02:00:00:00:00:04
        ip neigh add 2001:db8:5::4 dev lan0 lladdr 02:00:00:00:00:04
        """);
    long before = network.counter(NEAR, "OutSegs");
    network.unplug(OLD);

    takeOver();
    Await.until(
        LIMIT, "the client has answered in vain", () -> network.counter(NEAR, "OutSegs") > before);
    assertThat(clients).noneMatch(ClientTrackerTest::isReset);
    network.run(NEAR, "ip neigh delete " + entry);

    awaitReset(clients);
  }

  @ParameterizedTest
  @ValueSource(strings = {IPV4, IPV6})
  void aNewConnectionFromAListedPortIsNotHarmed(String vip) throws Exception {
    serve(vip);
    SocketChannel first = connect(NEAR, 1).getFirst();
    SocketAddress port = first.getLocalAddress();
    publish(1);
    network.unplug(OLD);
    ServerSocket server = listen(NEW);
    takeOver();
    awaitReset(List.of(first));
    first.close();

    try (SocketChannel second = network.on(NEAR, SocketChannel::open)) {
      second.bind(port).connect(new InetSocketAddress(host(), PORT));
      long before = network.counter(NEAR, "InSegs");
      Await.until(
          LIMIT,
          "both sequence numbers were tried",
          () -> network.counter(NEAR, "InSegs") >= before + 4);

      second.write(ByteBuffer.wrap(new byte[] {42}));
      try (var accepted = server.accept()) {
        assertThat(accepted.getInputStream().read()).isEqualTo(42);
      }
    }
  }

  /** Each connection has its own sequence numbers, and so accepts only some ACK numbers. */
  @Test
  void connectionsEndAlsoBehindNat() throws Exception {
    network.run(
        Host.ROUTER,
        """
        nft add table ip nat
        nft add chain ip nat out '{ type nat hook postrouting priority 100; }'
        nft add rule ip nat out oifname near masquerade
        """);
    serve(IPV4);
    List<SocketChannel> clients = connect(FAR, 40);
    publish(40);
    network.unplug(OLD);

    takeOver();

    awaitReset(clients);
  }

  @Test
  void theListSurvivesARestartOfTheDaemon() throws Exception {
    serve(IPV6);
    List<SocketChannel> clients = connect(FAR, 2);
    publish(2);
    Await.until(
        LIMIT, "it is saved", () -> new ClientListFile(directory, host()).read().all().size() == 2);
    network.unplug(OLD);
    standby.close();

    add(NEW);
    startStandby();

    awaitReset(clients);
  }

  @ParameterizedTest
  @ValueSource(strings = {IPV4, IPV6})
  void twentyThousandConnectionsEndAlthoughAnotherClientHasVanished(String vip) throws Exception {
    serve(vip);
    network.keepConnections(NEAR, host(), PORT, 1000);
    for (int process = 0; process < 20; process++) {
      network.keepConnections(FAR, host(), PORT, 1000);
    }
    publish(21_000);
    assertThat(messages).allSatisfy(message -> assertThat(message.length).isLessThan(4200));
    network.unplug(OLD);
    network.unplug(NEAR);

    long began = System.nanoTime();
    takeOver();
    Await.until(LIMIT, "all are reset", () -> network.counter(FAR, "EstabResets") == 20_000);

    if (Boolean.getBoolean("regent.benchmark")) {
      Duration taken = Duration.ofNanos(System.nanoTime() - began);
      System.out.println("20,000 connections ended in " + taken.toMillis() + " ms");
      assertThat(taken).isLessThan(Duration.ofSeconds(2));
    }
  }

  @Test
  void aMissingCapabilityGivesAWarningBeforeAnyFailover() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
    String classes = System.getProperty("java.class.path");
    var command =
        new ProcessBuilder(
            "setpriv",
            "--bounding-set=-net_raw",
            java,
            "-XX:-UsePerfData",
            "-cp",
            classes,
            Unprivileged.class.getName());
    Process process = network.on(NEW, command::start);

    assertThat(process.inputReader().readLine())
        .contains("when 198.51.100.77 moves", "CAP_NET_RAW");
  }

  /** Prints the first warning of a standby. */
  static final class Unprivileged {
    static void main() throws InterruptedException {
      CountDownLatch warned = new CountDownLatch(1);
      Consumer<Optional<String>> print =
          warning -> {
            System.out.println(warning.orElse("none"));
            warned.countDown();
          };
      new ClientTracker(
              new ClientTracker.Link(
                  _ -> {}, Path.of("/nonexistent"), () -> MonotonicTime.ZERO, print))
          .track(List.of(IPV4));
      warned.await();
    }
  }

  private void serve(String vip) throws Exception {
    address = vip;
    add(OLD);
    listen(OLD);
    startStandby();
  }

  private void startStandby() throws Exception {
    standby =
        track(
            NEW,
            new ClientTracker.Link(
                _ -> {}, directory, () -> new MonotonicTime(System.nanoTime()), this::warn));
  }

  private void publish(int connections) throws Exception {
    track(OLD, oldLink);
    Await.until(LIMIT, "the list is sent", () -> known().all().size() == connections);
  }

  private void takeOver() throws Exception {
    add(NEW);
    standby.added();
  }

  private ClientTracker track(Host host, ClientTracker.Link link) throws Exception {
    ClientTracker tracker = new ClientTracker(link);
    opened.add(tracker);
    return network.on(
        host,
        () -> {
          tracker.track(List.of(address));
          return tracker;
        });
  }

  private void add(Host host) throws Exception {
    var vip = new VirtualAddress(address, TestNetwork.DEVICE);
    assertThat(network.on(host, () -> vip.add(Duration.ZERO))).isEmpty();
  }

  /** The kernel completes the connections, so they need not be accepted. */
  private ServerSocket listen(Host host) throws Exception {
    ServerSocket server = network.on(host, () -> new ServerSocket(PORT, 30_000));
    opened.add(server);
    return server;
  }

  private List<SocketChannel> connect(Host host, int count) throws Exception {
    List<SocketChannel> clients = new ArrayList<>();
    opened.add(() -> {
      for (SocketChannel client : clients) {
        client.close();
      }
    });
    return network.on(
        host,
        () -> {
          while (clients.size() < count) {
            clients.add(SocketChannel.open(new InetSocketAddress(host(), PORT)));
            clients
                .getLast()
                .setOption(StandardSocketOptions.SO_LINGER, 0)
                .configureBlocking(false);
          }
          return clients;
        });
  }

  private void deliver(byte[] message) {
    standby.receive(message);
    messages.add(message);
  }

  private void warn(Optional<String> warning) {
    warning.ifPresent(warnings::add);
  }

  private KnownClients known() {
    KnownClients known = KnownClients.none(host().getAddress().length);
    for (byte[] bytes : messages) {
      ListMessage message = ListMessage.decode(host(), bytes).orElseThrow();
      known = known.with(message.generation(), message.connections());
    }
    return known;
  }

  private InetAddress host() {
    return InetAddress.ofLiteral(VipSettings.host(address));
  }

  private static void awaitReset(List<SocketChannel> clients) throws Exception {
    for (SocketChannel client : clients) {
      Await.until(LIMIT, "the connection is reset", () -> isReset(client));
    }
  }

  private static boolean isReset(SocketChannel client) {
    try {
      client.read(ByteBuffer.allocate(1));
      return false;
    } catch (IOException failed) {
      assertThat(failed).hasMessageContaining("reset");
      return true;
    }
  }
}
