package dev.regent.agent.linux.address;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests P1 for IPv4 and IPv6, with a neighbor in its own network namespace. */
@Tag("process")
@Isolated
class DuplicateAddressProbeTest {
  private static final String OURS = "regent-i0";
  private static final String THEIRS = "regent-i1";

  private Process network;

  @BeforeEach
  void create() throws IOException {
    // The network namespace ends with this process, even if the test is aborted.
    network =
        new ProcessBuilder("unshare", "--net", "sh", "-c", "echo there; exec sleep 120").start();
    boolean allowed =
        "there".equals(network.inputReader().readLine())
            && isDone(
                "ip link add %s type veth peer name %s netns %d"
                    .formatted(OURS, THEIRS, network.pid()));
    Assumptions.assumeTrue(allowed, "may not create networks here");
    ip("link set " + OURS + " up");
    ip("addr add 198.51.100.1/24 dev " + OURS);
    ip("addr add 2001:db8:6::1/64 nodad dev " + OURS);
    inTheirs("link set " + THEIRS + " up");
    inTheirs("addr add 198.51.100.2/24 dev " + THEIRS);
    inTheirs("addr add 2001:db8:6::2/64 nodad dev " + THEIRS);
  }

  @AfterEach
  void end() {
    isDone("ip link del " + OURS);
    network.destroyForcibly();
  }

  @Test
  void anAddressIsFreeUnlessANeighborHasIt() {
    VirtualAddress taken = new VirtualAddress("198.51.100.2/24", OURS);
    VirtualAddress takenToo = new VirtualAddress("2001:db8:6::2/64", OURS);
    VirtualAddress free = new VirtualAddress("198.51.100.77/24", OURS);
    VirtualAddress freeToo = new VirtualAddress("2001:db8:6::77/64", OURS);

    String mac =
        inTheirs("link show " + THEIRS).replaceAll("(?s).*link/ether ([0-9a-f:]+).*", "$1");

    DuplicateAddressProbe asked =
        DuplicateAddressProbe.about(List.of(taken, free, takenToo, freeToo));
    assertThat(asked.free()).containsExactly(free, freeToo);
    assertThat(DuplicateAddressProbe.about(List.of(taken)).objection())
        .hasValue("the VIP 198.51.100.2/24 is in use by " + mac);
    assertThat(DuplicateAddressProbe.about(List.of(takenToo)).objection())
        .hasValue("the VIP 2001:db8:6::2/64 is in use by " + mac);
  }

  @Test
  void anAddressThatCannotBeProbedDoesNotEndTheProbeOfAnother() {
    VirtualAddress withoutDevice = new VirtualAddress("198.51.100.77/24", "regent-gone");
    VirtualAddress taken = new VirtualAddress("198.51.100.2/24", OURS);

    assertThat(DuplicateAddressProbe.about(List.of(withoutDevice, taken)).free()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"198.51.100.77/24", "2001:db8:6::77/64"})
  void aNeighbourThatKnewAnotherHolderIsToldAndReachesItAtOnce(String vip) throws IOException {
    String host = vip.replaceAll("/.*", "");
    inTheirs(
        "neigh replace %s lladdr 02:00:00:00:00:99 nud reachable dev %s".formatted(host, THEIRS));

    assertThat(new VirtualAddress(vip, OURS).add(Duration.ZERO)).isEmpty();

    String mac = ip("link show " + OURS).replaceAll("(?s).*link/ether ([0-9a-f:]+).*", "$1");
    assertThat(inTheirs("neigh show " + host)).contains("lladdr " + mac);
    try (ServerSocket server = new ServerSocket(0)) {
      String connect =
          "timeout 0.7 bash -c :>/dev/tcp/%s/%d".formatted(host, server.getLocalPort());
      assertThat(isDone(inTheirNetwork(connect))).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"198.51.100.77/24", "2001:db8:6::77/64"})
  void aFormerHolderRefusesOnlyTheClientsThatStillSendToIt(String vip) throws Exception {
    String host = vip.replaceAll("/.*", "");
    String mac = ip("link show " + OURS).replaceAll("(?s).*link/ether ([0-9a-f:]+).*", "$1");
    AtomicBoolean refuses = new AtomicBoolean(true);
    ConnectionRefuser opened =
        ConnectionRefuser.open(NetworkInterface.getByName(OURS), InetAddress.ofLiteral(host))
            .orElseThrow();
    try (var threads = Executors.newSingleThreadExecutor()) {
      Future<Boolean> refuser =
          threads.submit(() -> {
            opened.run(refuses::get);
            return true;
          });
      try {

        assertThat(connect(host, mac, "4")).contains("Connection refused");
        assertThat(connect(host, "02:00:00:00:00:99", "0.3"))
            .as("a frame for the next holder")
            .isEmpty();
        assertThat(connect(host.replace("77", "78"), mac, "0.3")).as("another address").isEmpty();
      } finally {
        refuses.set(false);
      }
      assertThat(refuser.get()).isTrue();
    }
  }

  @Test
  void aRemovedAddressIsRefusedAtOnce() throws IOException {
    String mac = ip("link show " + OURS).replaceAll("(?s).*link/ether ([0-9a-f:]+).*", "$1");
    VirtualAddress vip = new VirtualAddress("198.51.100.77/24", OURS);

    // The refusals last for a second, which a client on a busy machine can miss.
    String answer = "";
    for (int attempt = 0; attempt < 5 && answer.isEmpty(); attempt++) {
      assertThat(vip.add(Duration.ZERO)).isEmpty();
      assertThat(vip.remove(System.out::println, Thread::startVirtualThread)).isEmpty();
      answer = connect("198.51.100.77", mac, "0.9");
    }

    assertThat(vip.isHere()).isFalse();
    assertThat(answer).contains("Connection refused");
  }

  /** Returns the neighbor's error message, which is empty if it got no answer in time. */
  private String connect(String host, String mac, String seconds) throws IOException {
    inTheirs("neigh replace %s lladdr %s nud permanent dev %s".formatted(host, mac, THEIRS));
    Process client =
        start(
            inTheirNetwork(
                "env LC_ALL=C timeout %s bash -c :>/dev/tcp/%s/5432".formatted(seconds, host)));
    return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private String inTheirs(String words) {
    return run(inTheirNetwork("ip " + words));
  }

  private String inTheirNetwork(String command) {
    return "nsenter --net=/proc/%d/ns/net %s".formatted(network.pid(), command);
  }

  private static String ip(String words) {
    return run("ip " + words);
  }

  private static boolean isDone(String command) {
    return start(command).exitValue() == 0;
  }

  private static String run(String command) {
    Process process = start(command);
    try {
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.exitValue()).as(command + ": " + said).isZero();
      return said;
    } catch (IOException unread) {
      throw new AssertionError(command, unread);
    }
  }

  private static Process start(String command) {
    try {
      Process process =
          new ProcessBuilder(command.split(" ", -1)).redirectErrorStream(true).start();
      assertThat(process.waitFor(5, TimeUnit.SECONDS)).as(command).isTrue();
      return process;
    } catch (IOException | InterruptedException failed) {
      throw new AssertionError(command, failed);
    }
  }
}
