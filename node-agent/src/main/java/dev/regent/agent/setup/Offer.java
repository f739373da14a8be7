package dev.regent.agent.setup;

import dev.regent.protocol.DatabaseName;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * What a machine needs to take part.
 *
 * @param cell the shared file
 * @param secrets the passwords of Regent's roles in PostgreSQL, in the order of {@link SetupFiles},
 *     and after them the cell's authority if it has one; none for a witness, which must not know
 *     them
 * @param running whether the cell runs already, and its nodes have to learn of the machine first
 */
record Offer(DatabaseName database, String cell, List<String> secrets, boolean running) {
  private static final int MOST_SECRETS = 4;

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(database.name());
    out.writeUTF(cell);
    out.writeByte(secrets.size());
    for (String secret : secrets) {
      out.writeUTF(secret);
    }
    out.writeBoolean(running);
  }

  static Offer read(DataInputStream in) throws IOException {
    DatabaseName database = new DatabaseName(in.readUTF());
    String cell = in.readUTF();
    int count = in.readByte();
    if (count < 0 || count > MOST_SECRETS) {
      throw new IOException("an offer has up to %d secrets".formatted(MOST_SECRETS));
    }
    List<String> secrets = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      secrets.add(in.readUTF());
    }
    return new Offer(database, cell, List.copyOf(secrets), in.readBoolean());
  }

  /** Without the secrets. */
  @Override
  public String toString() {
    return "Offer[%s]".formatted(database);
  }
}
