package dev.regent.agent.daemon.security;

import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.config.trust.TrustFile;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/** The key with which this machine authenticates itself in a secured cluster. */
public final class NodeKey {
  private NodeKey() {}

  /** Returns the path of the key file. */
  public static Path file(LocalSettings local) {
    return Path.of(local.stateDirectory(), MemberKey.FILE);
  }

  /**
   * Returns this machine's TLS setup, or nothing in an unsecured cluster.
   *
   * @throws IOException with a message for the operator, if the key cannot be used
   */
  public static Optional<MemberTls> tls(LoadResult.Loaded settings, MemberTls.Refusals refusals)
      throws IOException {
    return tls(settings, settings::cluster, refusals);
  }

  /**
   * Returns a TLS setup that follows later changes of the cluster's settings.
   *
   * @param latest supplies the current settings; must not block
   */
  public static Optional<MemberTls> tls(
      LoadResult.Loaded settings, Supplier<ClusterSettings> latest, MemberTls.Refusals refusals)
      throws IOException {
    if (settings.cluster().security().isEmpty()) {
      return Optional.empty();
    }
    LocalSettings local = settings.local();
    MemberKey key = MemberKey.read(file(local));
    if (TrustFile.read(TrustFile.of(local)).isRevoked(key.digest())) {
      throw new IOException(
          "this machine's key has been revoked, because the machine or its key was "
              + "replaced; turn it off, or see docs/operations/nodes.md to add it again");
    }
    return Optional.of(
        MemberTls.of(local.self(), key, () -> latest.get().security().orElseThrow(), refusals));
  }
}
