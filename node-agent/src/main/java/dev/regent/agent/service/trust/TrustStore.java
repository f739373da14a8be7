package dev.regent.agent.service.trust;

import dev.regent.agent.linux.process.Failure;
import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.check.InvalidSettings;
import dev.regent.config.trust.TrustEntry;
import dev.regent.config.trust.TrustFile;
import dev.regent.config.trust.TrustList;
import dev.regent.config.trust.TrustOverlay;
import dev.regent.controller.http.security.NodeJson;
import dev.regent.controller.http.security.NodeRequest;
import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * This node's {@link TrustList}, and the cluster's settings with that list applied. A change is on
 * disk before it takes effect. The class is thread-safe, and {@link #get} never blocks.
 */
public final class TrustStore implements Supplier<ClusterSettings> {
  private final Path file;
  private final Path relayFile;
  private final NodeId self;
  private final Supplier<ClusterSettings> configured;
  private volatile TrustList list;
  private volatile ClusterSettings settings;
  private volatile Runnable listener = () -> {};

  /** Computes new entries from the store's present state. */
  interface Change {
    List<TrustEntry> entries() throws NodeRequest.Refused;
  }

  /** Reads the list in this file. {@code configured} supplies the configuration files' settings. */
  public TrustStore(Path file, NodeId self, Supplier<ClusterSettings> configured)
      throws IOException {
    this.file = file;
    this.relayFile = Path.of(file + ".signed");
    this.self = self;
    this.configured = configured;
    this.list = TrustFile.read(file);
    this.settings = applied(list);
  }

  @Override
  public ClusterSettings get() {
    return settings;
  }

  NodeId self() {
    return self;
  }

  TrustList list() {
    return list;
  }

  ClusterSettings configured() {
    return configured.get();
  }

  ClusterSecurity security() {
    return settings.security().orElseThrow();
  }

  boolean isDataNode() {
    return settings.isDataNode(self);
  }

  /**
   * Sets the listener that runs after each change of the list or the settings. It must not block.
   */
  void onChange(Runnable changed) {
    listener = changed;
  }

  /**
   * Applies the list to the current settings from the configuration files, and returns the problem
   * if that fails.
   */
  public synchronized Optional<String> refresh() {
    try {
      ClusterSettings next = applied(list);
      if (!next.equals(settings)) {
        settings = next;
        listener.run();
      }
      return Optional.empty();
    } catch (IOException conflict) {
      return Optional.of(Failure.describe(conflict));
    }
  }

  private ClusterSettings applied(TrustList next) throws IOException {
    try {
      ClusterSettings result = new TrustOverlay(configured.get(), next, self).settings();
      if (result.node(self).isEmpty()) {
        throw new IOException(
            ("the cluster configuration no longer lists %s, so the previous keys and "
                    + "tokens remain in force")
                .formatted(self));
      }
      return result;
    } catch (InvalidSettings conflict) {
      throw new IOException(
          "the trust list conflicts with the cluster configuration: " + conflict.getMessage(),
          conflict);
    }
  }

  synchronized void change(Change change) throws NodeRequest.Refused, IOException {
    if (!isDataNode()) {
      throw new NodeRequest.Refused(
          "%s is a witness; send the request to a data node".formatted(self));
    }
    store(list.with(change.entries(), Instant.now()));
  }

  /** Merges a received list into this node's list, if a data node has signed it. */
  synchronized void accept(SignedList signed) throws IOException {
    Optional<TrustList> verified = signed.verified(settings, list);
    if (verified.isEmpty()) {
      return;
    }
    boolean isNewest = !list.includes(verified.get()) || list.equals(verified.get());
    if (!isDataNode()
        && isNewest
        && relayed().filter(kept -> kept.text().equals(signed.text())).isEmpty()) {
      AtomicFile.secret(relayFile).write(NodeJson.write(signed), Durability.DURABLE);
    }
    store(list.merge(verified.get()));
  }

  /** Returns the signed list that this witness has stored in order to pass it on to other nodes. */
  Optional<SignedList> relayed() throws IOException {
    try {
      return Optional.of(NodeJson.read(Files.readString(relayFile), SignedList.class));
    } catch (NoSuchFileException | NodeJson.Malformed untilTheNextExchange) {
      return Optional.empty();
    }
  }

  private void store(TrustList next) throws IOException {
    if (!next.equals(list)) {
      ClusterSettings result = applied(next);
      AtomicFile.readable(file).write(next.text(), Durability.DURABLE);
      settings = result;
      list = next;
      listener.run();
    }
  }
}
