package dev.regent.agent.guard.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.linux.address.VirtualAddress;
import dev.regent.agent.linux.process.Libc;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients in a network of their own, connected to this machine by a pair of virtual devices. */
@Tag("process")
@Isolated
class VipNetworkTest {
  private static final String OURS = "regent-g0";
  private static final String THEIRS = "regent-g1";
  private static final int CLIENTS = 4;
  private static final int ROUNDS = 8;
  private static final Duration COMMAND = Duration.ofSeconds(5);
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final AtomicInteger accepted = new AtomicInteger();
  private final AtomicInteger leftWaiting = new AtomicInteger();
  private final List<Socket> held = new ArrayList<>();
  private final List<String> untold = new ArrayList<>();
  private Process network;
  private volatile boolean over;

  @BeforeEach
  void create() throws IOException {
    // The network namespace ends with this process, even if the test is aborted.
    network =
        new ProcessBuilder("unshare", "--net", "sh", "-c", "echo there; exec sleep 120").start();
    boolean allowed =
        "there".equals(network.inputReader().readLine())
            && ip(
                "link add %s type veth peer name %s netns %d"
                    .formatted(OURS, THEIRS, network.pid()));
    Assumptions.assumeTrue(allowed, "may not create networks here");
    ip("link set " + OURS + " up");
    ip("addr add 198.51.100.1/24 dev " + OURS);
    ip("addr add 2001:db8:5::1/64 nodad dev " + OURS);
    inTheirs("link set " + THEIRS + " up");
    inTheirs("addr add 198.51.100.2/24 dev " + THEIRS);
    inTheirs("addr add 2001:db8:5::2/64 nodad dev " + THEIRS);
  }

  @AfterEach
  void end() {
    over = true;
    ip("link del " + OURS);
    network.destroyForcibly();
  }

  @ParameterizedTest
  @ValueSource(strings = {"198.51.100.77/24", "2001:db8:5::77/64"})
  @DisplayName("a client that connects while the VIP is being removed is not left waiting")
  void nobodyWhoConnectsMeanwhileIsLeftWaiting(String vip) throws Exception {
    VirtualAddress address = new VirtualAddress(vip, OURS);
    InetAddress host = InetAddress.getByName(vip.split("/", -1)[0]);
    try (ServerSocket server = new ServerSocket(0, CLIENTS * 2)) {
      Thread.ofPlatform().daemon().start(() -> accept(server));
      InetSocketAddress at = new InetSocketAddress(host, server.getLocalPort());
      List<Thread> clients =
          IntStream.range(0, CLIENTS)
              .mapToObj(_ -> Thread.ofPlatform().daemon().start(() -> connectAgainAndAgain(at)))
              .toList();

      for (int round = 0; round < ROUNDS; round++) {
        int before = accepted.get();
        assertThat(address.add(Duration.ZERO)).isEmpty();
        Checks.await("clients connect", () -> accepted.get() >= before + CLIENTS);
        assertThat(address.remove(untold::add, Thread::startVirtualThread)).isEmpty();
        assertThat(address.isHere()).isFalse();
      }
      // As on the next primary, a client whose last packet was lost resends it and gets a reset.
      assertThat(address.add(Duration.ZERO)).isEmpty();
      answerAll();
      for (Thread client : clients) {
        client.join();
      }
    }
    assertThat(untold).isEmpty();
    assertThat(leftWaiting).hasValue(0);
  }

  @ParameterizedTest
  @CsvSource({
    "198.51.100.77/24, 198.51.100.1, 198.51.100.2",
    "2001:db8:5::77/64, 2001:db8:5::1, 2001:db8:5::2"
  })
  void theMachineKeepsItsSourceAddressAndItsRoute(String vip, String own, String peer)
      throws IOException {
    VirtualAddress address = new VirtualAddress(vip, OURS);
    assertThat(address.add(Duration.ZERO)).isEmpty();
    assertThat(sourceOfPacketsTo(InetAddress.ofLiteral(peer)))
        .isEqualTo(InetAddress.ofLiteral(own));

    assertThat(address.add(Duration.ofSeconds(1))).isEmpty();
    Checks.await("the VIP expires", () -> !address.isHere());

    String family = vip.contains(":") ? "-6" : "-4";
    assertThat(routes(family)).contains(vip.replaceFirst("77.*", "")).doesNotContain("expires");
  }

  @Test
  void aVipInAnotherSubnetBringsItsOwnRoute() throws IOException {
    assertThat(new VirtualAddress("2001:db8:7::77/64", OURS).add(Duration.ZERO)).isEmpty();

    assertThat(routes("-6")).contains("2001:db8:7::/64");
  }

  private static String routes(String family) throws IOException {
    Process ip = new ProcessBuilder("ip", family, "route", "show", "dev", OURS).start();
    return ip.inputReader().readAllAsString();
  }

  /** Connecting a datagram socket sends nothing. */
  private static InetAddress sourceOfPacketsTo(InetAddress peer) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(peer, 9);
      return socket.getLocalAddress();
    }
  }

  private void accept(ServerSocket server) {
    try {
      while (true) {
        hold(server.accept());
        accepted.incrementAndGet();
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private synchronized void hold(Socket client) throws IOException {
    held.add(client);
    if (over) {
      client.close();
    }
  }

  private synchronized void answerAll() throws IOException {
    over = true;
    for (Socket client : held) {
      client.close();
    }
  }

  private void connectAgainAndAgain(InetSocketAddress server) {
    assertThat(Libc.joinNetwork(Path.of("/proc", Long.toString(network.pid()), "ns/net"))).isTrue();
    while (!over) {
      try (Socket client = new Socket()) {
        client.connect(server, 300);
        client.setSoTimeout((int) PATIENCE.toMillis());
        client.getOutputStream().write(1);
        int answer = client.getInputStream().read();
        assertThat(answer).isNegative();
      } catch (SocketTimeoutException silence) {
        count(silence);
      } catch (IOException told) {
        // After a reset or an unreachable host, the client knows that it must reconnect.
      }
    }
  }

  private void count(SocketTimeoutException silence) {
    boolean connected = String.valueOf(silence.getMessage()).contains("Read");
    if (connected) {
      leftWaiting.incrementAndGet();
    }
  }

  private void inTheirs(String words) {
    run("nsenter --net=/proc/%d/ns/net ip %s".formatted(network.pid(), words));
  }

  private static boolean ip(String words) {
    return run("ip " + words);
  }

  private static boolean run(String command) {
    return Commands.run(List.of(command.split(" ", -1)), COMMAND).isEmpty();
  }
}
