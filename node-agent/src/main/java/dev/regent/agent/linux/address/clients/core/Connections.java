package dev.regent.agent.linux.address.clients.core;

import dev.regent.protocol.Invariants;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * An immutable list of TCP connections to one address. Tens of thousands must fit into a small
 * heap, so each is only a row of bytes: the client's address, its port, and the server's port.
 */
public final class Connections {
  /**
   * The most connections that the node which has an address reports from its kernel's table of TCP
   * connections.
   */
  public static final int MOST = 30_000;

  private static final int PORT_BYTES = 2;

  private final int addressBytes;
  private final byte[] rows;

  private Connections(int addressBytes, byte[] rows) {
    Invariants.require(rows.length % rowBytes(addressBytes) == 0, "connections are whole rows");
    this.addressBytes = addressBytes;
    this.rows = rows;
  }

  /** Reads what {@link #bytes} has returned. */
  public static Connections of(int addressBytes, byte[] rows) {
    return new Connections(addressBytes, rows.clone());
  }

  /** Returns the size of one connection for addresses of this length. */
  public static int rowBytes(int addressBytes) {
    return addressBytes + 2 * PORT_BYTES;
  }

  static Connections join(int addressBytes, List<Connections> parts) {
    byte[] all = new byte[parts.stream().mapToInt(part -> part.rows.length).sum()];
    int at = 0;
    for (Connections part : parts) {
      System.arraycopy(part.rows, 0, all, at, part.rows.length);
      at += part.rows.length;
    }
    return new Connections(addressBytes, all);
  }

  public byte[] bytes() {
    return rows.clone();
  }

  public int size() {
    return rows.length / rowBytes(addressBytes);
  }

  public byte[] client(int index) {
    return Arrays.copyOfRange(rows, start(index), start(index) + addressBytes);
  }

  public int clientPort(int index) {
    return port(start(index) + addressBytes);
  }

  public int serverPort(int index) {
    return port(start(index) + addressBytes + PORT_BYTES);
  }

  /** Returns at most {@code count} connections, beginning with the one at {@code from}. */
  public Connections slice(int from, int count) {
    int end = Math.min(size(), from + count);
    return new Connections(addressBytes, Arrays.copyOfRange(rows, start(from), start(end)));
  }

  /** Returns each connection once, ordered by client. */
  Connections distinct() {
    List<Integer> order = IntStream.range(0, size()).boxed().sorted(this::compare).toList();
    byte[] kept = new byte[rows.length];
    int count = 0;
    for (int i = 0; i < order.size(); i++) {
      if (i == 0 || compare(order.get(i - 1), order.get(i)) != 0) {
        System.arraycopy(rows, start(order.get(i)), kept, start(count), rowBytes(addressBytes));
        count++;
      }
    }
    return new Connections(addressBytes, Arrays.copyOf(kept, start(count)));
  }

  private int compare(int one, int other) {
    return Arrays.compareUnsigned(
        rows, start(one), start(one + 1), rows, start(other), start(other + 1));
  }

  private int start(int index) {
    return index * rowBytes(addressBytes);
  }

  private int port(int at) {
    return Byte.toUnsignedInt(rows[at]) << Byte.SIZE | Byte.toUnsignedInt(rows[at + 1]);
  }

  /** Collects the first {@link #MOST} connections to an address. */
  public static final class Builder {
    private final byte[] server;
    private byte[] rows = new byte[0];
    private int length;
    private int omitted;

    public Builder(byte[] server) {
      this.server = server.clone();
    }

    /**
     * Adds a connection, unless the client has the server's address. Such a client runs on the
     * machine that holds the address, so it fails together with that machine and need not be
     * notified.
     */
    public void add(byte[] client, int clientPort, int serverPort) {
      int row = rowBytes(server.length);
      if (Arrays.equals(client, server)) {
        return;
      }
      if (length == MOST * row) {
        omitted++;
        return;
      }
      if (length == rows.length) {
        rows = Arrays.copyOf(rows, 2 * length + row);
      }
      System.arraycopy(client, 0, rows, length, server.length);
      length += server.length;
      addPort(clientPort);
      addPort(serverPort);
    }

    private void addPort(int port) {
      rows[length++] = (byte) (port >> Byte.SIZE);
      rows[length++] = (byte) port;
    }

    /** Returns how many connections did not fit. */
    public int omitted() {
      return omitted;
    }

    public Connections build() {
      return new Connections(server.length, Arrays.copyOf(rows, length));
    }
  }
}
