package dev.regent.simulation.harness.os;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Finds free TCP ports. The search starts at the port that the caller prefers. */
public final class FreePorts {
  private static final int TRIES = 200;

  private final Set<Integer> taken = new HashSet<>();

  /**
   * Returns the requested port, or else the next higher one that is free on all these addresses.
   * This object never returns the same port twice.
   *
   * @throws CannotStart if an address does not belong to this machine, or none of the 200 ports
   *     that are tried is free
   */
  public int find(int wanted, List<String> addresses) {
    return find(wanted, 1, addresses);
  }

  /** Returns the first of {@code count} consecutive free ports. */
  public int find(int wanted, int count, List<String> addresses) {
    for (int port = wanted; port < wanted + TRIES; port++) {
      if (!taken.contains(port)
          && IntStream.range(port, port + count).allMatch(one -> isFree(one, addresses))) {
        taken.add(port);
        return port;
      }
    }
    throw new CannotStart(
        "no port from %d to %d is free on %s".formatted(wanted, wanted + TRIES - 1, addresses));
  }

  private static boolean isFree(int port, List<String> addresses) {
    for (String address : addresses) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getByName(address), port));
      } catch (IOException takenOrNotOurs) {
        return false;
      }
    }
    return true;
  }
}
