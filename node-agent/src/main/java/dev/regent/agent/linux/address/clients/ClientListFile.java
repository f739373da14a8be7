package dev.regent.agent.linux.address.clients;

import dev.regent.agent.linux.address.clients.core.KnownClients;
import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Saves the list of an address's client connections ({@link KnownClients}) in the run directory, so
 * that it survives a restart of the daemon.
 *
 * <p>The node that has the address regularly sends the whole list again, and each such edition is
 * called a generation. For each generation that this node has kept, the file has a length followed
 * by one {@link ListMessage}.
 */
record ClientListFile(Path directory, InetAddress address) {
  private static final int MOST_BYTES = 2 << 20;

  /** Reads the file. A generation that is truncated or invalid is left out. */
  KnownClients read() throws IOException {
    KnownClients known = KnownClients.none(address.getAddress().length);
    ByteBuffer bytes;
    try (InputStream in = Files.newInputStream(path())) {
      bytes = ByteBuffer.wrap(in.readNBytes(MOST_BYTES));
    } catch (NoSuchFileException none) {
      return known;
    }
    while (bytes.remaining() >= Integer.BYTES) {
      int length = bytes.getInt();
      if (length < 0 || length > bytes.remaining()) {
        break;
      }
      byte[] message = new byte[length];
      bytes.get(message);
      var part = ListMessage.decode(address, message);
      if (part.isPresent()) {
        known = known.with(part.get().generation(), part.get().connections());
      }
    }
    return known;
  }

  void write(KnownClients known) throws IOException {
    if (known.generations().isEmpty()) {
      Files.deleteIfExists(path());
      return;
    }
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    for (KnownClients.Generation generation : known.generations()) {
      byte[] message = new ListMessage(generation.number(), known.of(generation)).encode(address);
      out.writeInt(message.length);
      out.write(message);
    }
    AtomicFile.secret(path()).write(bytes.toByteArray(), Durability.UNSYNCED);
  }

  private Path path() {
    return directory.resolve("clients-" + address.getHostAddress());
  }
}
