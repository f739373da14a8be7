package dev.regent.agent.tool.setup;

import dev.regent.agent.daemon.security.NodeKey;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.linux.process.TraversableDirectories;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.load.TextFile;
import dev.regent.config.settings.NodeSettings;
import dev.regent.config.settings.local.SecretFiles;
import dev.regent.controller.tls.Authority;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.files.AtomicFile;
import dev.regent.files.Directories;
import dev.regent.files.Durability;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A node of an unsecured cluster whose files are being converted for a secured one. Its daemon
 * reads them at its next start.
 */
final class UnsecuredNode implements JoinClient.Part {
  private final Path node;
  private final LoadResult.Loaded settings;
  private final SharedFileName name;
  private final Path file;
  private final Path before;
  private final List<Path> written = new ArrayList<>();

  UnsecuredNode(Path node, LoadResult.Loaded settings) throws SetupRefused {
    if (settings.cluster().security().isPresent()) {
      throw new SetupRefused("this machine is already secured; see regent doctor");
    }
    this.node = node;
    this.settings = settings;
    try {
      this.name = SharedFileName.beside(node);
    } catch (IOException failed) {
      throw new SetupRefused("%s cannot be read: %s".formatted(node, TextFile.reason(failed)));
    }
    this.file = Files.exists(name.in(node)) ? name.in(node) : node;
    this.before = file.resolveSibling(file.getFileName() + ".open");
  }

  NodeSettings self() {
    return settings.cluster().node(settings.local().self()).orElseThrow();
  }

  Path secrets() {
    return Path.of(settings.local().secrets().directory());
  }

  MemberKey key() throws IOException {
    TraversableDirectories.make(Path.of(settings.local().stateDirectory()));
    KeyMaker.make(NodeKey.file(settings.local()), self().id());
    return MemberKey.read(NodeKey.file(settings.local()));
  }

  @Override
  public ClusterMachine describe(InetAddress own) throws IOException {
    return new ClusterMachine(
        self().role(), self().id(), self().host(), "", 0, key().digest(), Optional.empty());
  }

  @Override
  public String prepare(Offer offer) {
    try {
      AtomicFile.like(file, before).write(Files.readAllBytes(file), Durability.DURABLE);
      try {
        write(offer);
        return JoinConnection.READY;
      } catch (IOException failed) {
        undo();
        throw failed;
      }
    } catch (IOException failed) {
      return "%s is not changed: %s".formatted(file, failed.getMessage());
    }
  }

  private void write(Offer offer) throws IOException {
    if (offer.authority().isPresent()) {
      Authority authority = offer.authority().get();
      if (!Files.exists(secrets().resolve(Authority.FILE))) {
        authority.write(Directories.createPrivate(secrets()));
        written.add(secrets().resolve(Authority.FILE));
      } else if (!Authority.read(secrets()).key().digest().equals(authority.key().digest())) {
        throw new IOException(
            "%s has another %s; move it away".formatted(secrets(), Authority.FILE));
      }
    }
    if (offer.passwords().isPresent()) {
      write(offer.passwords().get());
    }
    new ClusterFile(file, Files.readString(file) + name.fromOffered(offer.cluster())).write();
    switch (ConfigLoader.load(node)) {
      case LoadResult.Invalid invalid -> throw new IOException(invalid.message());
      case LoadResult.Loaded loaded when loaded.cluster().security().isEmpty() ->
          throw new IOException(node + " does not include it");
      case LoadResult.Loaded _ -> {}
    }
  }

  private void write(RolePasswords passwords) throws IOException {
    SecretFiles files = settings.local().secrets();
    write(Path.of(files.agentPasswordFile()), passwords.superuser());
    write(Path.of(files.replicationPasswordFile()), passwords.replication());
    write(Path.of(files.rewindPasswordFile()), passwords.rewind());
  }

  private void write(Path secret, String password) throws IOException {
    if (Files.exists(secret)) {
      throw new IOException(
          "%s exists only on some data nodes; copy it to all of them, or move it away"
              .formatted(secret));
    }
    AtomicFile.secret(secret).create(password + "\n", Durability.DURABLE);
    written.add(secret);
  }

  @Override
  public void undo() throws IOException {
    Directories.rename(before, file);
    for (Path secret : written) {
      Files.delete(secret);
    }
  }
}
