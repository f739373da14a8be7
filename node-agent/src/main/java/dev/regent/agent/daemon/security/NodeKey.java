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

/** This machine's key, with which it takes part in a secured cell. */
public final class NodeKey {
  private NodeKey() {}

  /** Where it lies. */
  public static Path file(LocalSettings local) {
    return Path.of(local.stateDirectory(), MemberKey.FILE);
  }

  /**
   * What this machine speaks TLS with; empty in an open cell.
   *
   * @throws IOException with a sentence for people, when its key cannot be used
   */
  public static Optional<MemberTls> tls(LoadResult.Loaded settings, MemberTls.Refusals refusals)
      throws IOException {
    return tls(settings, settings::cell, refusals);
  }

  /**
   * The same for somebody who lives longer than the file stays as it is.
   *
   * @param latest the cell of the moment; must not block
   */
  public static Optional<MemberTls> tls(
      LoadResult.Loaded settings, Supplier<ClusterSettings> latest, MemberTls.Refusals refusals)
      throws IOException {
    if (settings.cell().security().isEmpty()) {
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
