package dev.regent.simulation.clients;

import static dev.regent.simulation.clients.AddressCluster.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Measures the CPU time, in the kernel and the JVM, that the list of clients costs the VIP's holder
 * (E2). The clients connect to a port of the test, so that PostgreSQL does not disturb the result.
 */
@Tag("benchmark")
@Isolated
@ExtendWith(ArchivedClasses.class)
class ClientListCostTest {
  private static final String VIP = "192.0.2.100";
  private static final int PORT = 9000;

  /** A closed connection keeps its port for a minute, and the default range has only 28,232. */
  private static final String MORE_PORTS = "net.ipv4.ip_local_port_range=10000 65535";

  private static final String OWN_THREADS = "(new-)?clients";
  private static final String ALL_BUT_COMPILER = "(?!C1 Compiler).*";
  private static final Duration WINDOW = Duration.ofSeconds(Long.getLong("regent.seconds", 60));

  @TempDir Path directory;

  /** Percentages of a core: that of the list's own threads, and that of the whole daemon. */
  private record Cost(double own, double daemon) {
    /** The voters' thread sends the messages, which shows only in the daemon's total. */
    double above(Cost idle) {
      return Math.max(own, idle.own + daemon - idle.daemon);
    }
  }

  @Test
  void aThousandClientsCostAtMostHalfAPercentOfACore() throws IOException {
    double cost =
        AddressCluster.with(
            directory,
            ClusterPlan.Vip.of(VIP + "/24", "eth0"),
            lab -> {
              try (var server = lab.on(lab.primary(), () -> new ServerSocket(PORT, 4096)).get()) {
                Thread.ofPlatform().daemon().start(() -> accept(server));
                return lab.on(CLIENT, () -> measure(lab)).get();
              } catch (IOException | InterruptedException | ExecutionException failed) {
                throw new IllegalStateException(failed);
              }
            });

    assertThat(cost).isLessThanOrEqualTo(0.5);
  }

  /**
   * A daemon gets cheaper for some minutes after its start. The window without clients therefore
   * comes last, where this drift cannot hide a cost.
   */
  private static double measure(AddressCluster lab) throws IOException {
    long daemon = lab.cluster().control(lab.primary()).daemon().orElseThrow();
    lab.hosts().run(CLIENT, List.of("sysctl", "-q", MORE_PORTS), "");
    List<Socket> clients = new ArrayList<>();
    while (clients.size() < 1000) {
      clients.add(new Socket(VIP, PORT));
      clients.getLast().getOutputStream().write(1);
    }
    var _ = window(daemon, 100);
    Cost many = window(daemon, 500);
    Cost few = window(daemon, 10);
    Cost steady = window(daemon, 0);
    printDelay(lab);
    for (Socket client : clients) {
      client.close();
    }
    Cost idle = window(daemon, 0);
    System.out.printf(
        "no clients: %.2f%% of a core (whole daemon: %.2f%%)%n", idle.own(), idle.daemon());
    print("1,000 clients", steady, idle);
    print("and 10 new connections a second", few, idle);
    print("and 500 new connections a second", many, idle);
    return steady.above(idle);
  }

  private static void print(String load, Cost cost, Cost idle) {
    System.out.printf("%s: %.2f%% (own threads: %.2f%%)%n", load, cost.above(idle), cost.own());
  }

  /** Measures how long a new connection is unknown to the standby's machine. */
  private static void printDelay(AddressCluster lab) throws IOException {
    NodeId primary = lab.primary();
    NodeId standby =
        lab.hosts().dataNodes().stream()
            .filter(node -> !node.equals(primary))
            .findFirst()
            .orElseThrow();
    long daemon = lab.cluster().control(standby).daemon().orElseThrow();
    long[] micros = new long[100];
    for (int i = 0; i < micros.length; i++) {
      Await.pass(Duration.ofMillis(30));
      String before = receivedSegments(daemon);
      long start = System.nanoTime();
      new Socket(VIP, PORT).close();
      while (receivedSegments(daemon).equals(before)) {
        Thread.onSpinWait();
      }
      micros[i] = (System.nanoTime() - start) / 1000;
    }
    Arrays.sort(micros);
    System.out.printf(
        "a report reaches the standby in %d us (median); 95%% in %d us%n", micros[50], micros[95]);
  }

  private static String receivedSegments(long process) throws IOException {
    List<String> lines = Files.readAllLines(Path.of("/proc/" + process, "net/snmp"));
    return lines.stream()
        .filter(line -> line.startsWith("Tcp:"))
        .toList()
        .getLast()
        .split(" ", -1)[10];
  }

  /** Keeps the connections that send a byte, and closes the others. */
  private static void accept(ServerSocket server) {
    List<Socket> kept = new ArrayList<>();
    try {
      while (!server.isClosed()) {
        kept.add(server.accept());
        if (kept.getLast().getInputStream().read() < 0) {
          kept.removeLast().close();
        }
      }
    } catch (IOException ended) {
      System.out.println("The server has stopped: " + ended.getMessage());
    }
  }

  private static Cost window(long daemon, int connectionsPerSecond) throws IOException {
    Map<Path, Long> own = nanosByThread(daemon, OWN_THREADS);
    Map<Path, Long> all = nanosByThread(daemon, ALL_BUT_COMPILER);
    long start = System.nanoTime();
    if (connectionsPerSecond == 0) {
      Await.pass(WINDOW);
    }
    for (long made = 1; made <= WINDOW.toSeconds() * connectionsPerSecond; made++) {
      new Socket(VIP, PORT).close();
      LockSupport.parkNanos(
          start + made * 1_000_000_000 / connectionsPerSecond - System.nanoTime());
    }
    double percent = (System.nanoTime() - start) / 100.0;
    return new Cost(
        growth(own, nanosByThread(daemon, OWN_THREADS)) / percent,
        growth(all, nanosByThread(daemon, ALL_BUT_COMPILER)) / percent);
  }

  /**
   * Compares each thread with itself. The difference of two totals would be too low by the whole
   * life of every thread that has ended in between.
   */
  private static long growth(Map<Path, Long> before, Map<Path, Long> after) {
    return after.entrySet().stream()
        .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
        .sum();
  }

  private static Map<Path, Long> nanosByThread(long daemon, String threadName) throws IOException {
    Map<Path, Long> nanos = new HashMap<>();
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + daemon, "task"))) {
      for (Path thread : threads.toList()) {
        if (Files.readString(thread.resolve("comm")).strip().matches(threadName)) {
          String statistics = Files.readString(thread.resolve("schedstat"));
          nanos.put(thread, Long.parseLong(statistics.split(" ", -1)[0]));
        }
      }
    }
    return nanos;
  }
}
