package dev.regent.agent.linux.address.clients;

import dev.regent.agent.linux.address.clients.core.Connections;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * A message in which the node that holds a virtual IP address tells the other data nodes about some
 * of the client connections to that address. A node that takes the address over uses the list to
 * end those connections (E2). The bytes are a format version, the length of the virtual address,
 * that address, the generation and the connections.
 *
 * @param generation the number of the list to which these connections belong. The sender regularly
 *     begins a new list with all open connections; see {@code KnownClients}.
 */
record ListMessage(long generation, Connections connections) {
  /** Limits the connections in one message, so that it occupies the transport only briefly. */
  private static final int MOST_ROW_BYTES = 4096;

  private static final byte VERSION = 1;

  static int mostConnections(InetAddress address) {
    return MOST_ROW_BYTES / Connections.rowBytes(address.getAddress().length);
  }

  /** Returns nothing if the bytes are about another address, of another version, or cut off. */
  static Optional<ListMessage> decode(InetAddress address, byte[] bytes) {
    byte[] prefix = prefix(address);
    int addressBytes = address.getAddress().length;
    int rows = prefix.length + Long.BYTES;
    if (bytes.length < rows
        || !Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length)
        || (bytes.length - rows) % Connections.rowBytes(addressBytes) != 0) {
      return Optional.empty();
    }
    return Optional.of(
        new ListMessage(
            ByteBuffer.wrap(bytes).getLong(prefix.length),
            Connections.of(addressBytes, Arrays.copyOfRange(bytes, rows, bytes.length))));
  }

  byte[] encode(InetAddress address) {
    byte[] prefix = prefix(address);
    byte[] rows = connections.bytes();
    ByteBuffer bytes = ByteBuffer.allocate(prefix.length + Long.BYTES + rows.length);
    return bytes.put(prefix).putLong(generation).put(rows).array();
  }

  private static byte[] prefix(InetAddress address) {
    byte[] own = address.getAddress();
    return ByteBuffer.allocate(2 + own.length).put(VERSION).put((byte) own.length).put(own).array();
  }
}
