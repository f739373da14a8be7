package dev.regent.agent.tool.setup;

import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.controller.tls.Authority;
import dev.regent.protocol.DatabaseName;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;

/**
 * The configuration and secrets that a joining machine receives.
 *
 * @param cluster the text of the configuration file that all nodes share, in the form of {@link
 *     SharedFileName#toOffered}. When an existing cluster is being secured, it is only the section
 *     to append to that file.
 * @param passwords the passwords of Regent's roles, or empty if the machine already has them or
 *     must not know them
 * @param authority the cluster's certificate authority, if it has one
 * @param running whether the cluster is already running, so that its nodes must first learn of the
 *     machine
 */
record Offer(
    DatabaseName database,
    String cluster,
    Optional<RolePasswords> passwords,
    Optional<Authority> authority,
    boolean running) {
  private static final int PASSWORDS = 3;

  SharedFileName fileName() {
    return SharedFileName.ofOffered(cluster);
  }

  String fileText() {
    return fileName().fromOffered(cluster);
  }

  /** Returns this offer without its secrets, which a witness must not receive. */
  Offer forWitness() {
    return new Offer(database, cluster, Optional.empty(), Optional.empty(), running);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(database.name());
    out.writeUTF(cluster);
    out.writeByte((passwords.isPresent() ? PASSWORDS : 0) + (authority.isPresent() ? 1 : 0));
    if (passwords.isPresent()) {
      out.writeUTF(passwords.get().superuser());
      out.writeUTF(passwords.get().replication());
      out.writeUTF(passwords.get().rewind());
    }
    if (authority.isPresent()) {
      out.writeUTF(authority.get().key().text());
    }
    out.writeBoolean(running);
  }

  static Offer read(DataInputStream in) throws IOException {
    DatabaseName database = new DatabaseName(in.readUTF());
    String cluster = in.readUTF();
    int secrets = in.readUnsignedByte();
    boolean hasPasswords = secrets >= PASSWORDS;
    int authorities = hasPasswords ? secrets - PASSWORDS : secrets;
    if (authorities > 1) {
      throw new IOException("no offer has %d secrets".formatted(secrets));
    }
    Optional<RolePasswords> passwords =
        hasPasswords
            ? Optional.of(new RolePasswords(in.readUTF(), in.readUTF(), in.readUTF()))
            : Optional.empty();
    Optional<Authority> authority =
        authorities == 1 ? Optional.of(Authority.parse(in.readUTF())) : Optional.empty();
    return new Offer(database, cluster, passwords, authority, in.readBoolean());
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return "Offer[%s]".formatted(database);
  }
}
