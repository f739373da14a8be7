package dev.regent.agent.daemon;

import dev.regent.agent.daemon.security.CertificateWatch;
import dev.regent.agent.daemon.security.CredentialReloader;
import dev.regent.agent.daemon.security.NodeKey;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.trust.TrustService;
import dev.regent.agent.service.trust.TrustStore;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.trust.TrustFile;
import dev.regent.controller.tls.MemberTls;
import dev.regent.controller.tls.RefusedKeyLog;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The parts of a daemon that keep its keys, tokens and certificates up to date. */
final class NodeSecurity {
  private static final long CATCH_UP_MILLIS = 2_000;

  private final LoadResult.Loaded settings;
  private final CredentialReloader files;
  private final TrustStore store;
  private volatile CompletableFuture<Boolean> caughtUp = CompletableFuture.completedFuture(true);

  NodeSecurity(Path file, LoadResult.Loaded settings) throws Refused {
    this.settings = settings;
    this.files = new CredentialReloader(file, settings.cluster());
    try {
      this.store = new TrustStore(TrustFile.of(settings.local()), settings.local().self(), files);
    } catch (IOException unusable) {
      throw new Refused(Failure.describe(unusable), unusable);
    }
  }

  /**
   * Supplies the cluster's settings with the current nodes, keys and API tokens, without blocking.
   */
  Supplier<ClusterSettings> latest() {
    return store;
  }

  /**
   * Sets up TLS, and warms it up with a trial handshake. This is done early in the startup, before
   * the daemon renews a lease, so that the work cannot delay a renewal. It also starts to fetch the
   * other nodes' changes to the keys and tokens in the background. Returns nothing in an unsecured
   * cluster.
   */
  Optional<MemberTls> readyTls() {
    try {
      Optional<MemberTls> own = NodeKey.tls(settings, store, new RefusedKeyLog());
      if (own.isPresent()) {
        own.get().rehearse();
        caughtUp =
            CompletableFuture.supplyAsync(
                    () -> {
                      TrustService.catchUp(store, own.get());
                      return true;
                    },
                    Thread::startVirtualThread)
                .completeOnTimeout(false, CATCH_UP_MILLIS, TimeUnit.MILLISECONDS);
      }
      return own;
    } catch (IOException unusable) {
      throw new CompletionException(new Refused(String.valueOf(unusable.getMessage()), unusable));
    }
  }

  /** Starts the background work. The node may serve HTTPS once this has returned. */
  void start(MemberTls tls, NodeAccess access, NodeParts node) throws Refused {
    CertificateWatch certificates = new CertificateWatch(settings, tls);
    TrustLink link = new TrustLink(access, certificates, node.exit());
    try {
      TrustService service = new TrustService(store, tls, settings.local(), link);
      access.use(service);
      caughtUp.join();
      node.services().start(service);
    } catch (IOException unusable) {
      throw new Refused(Failure.describe(unusable), unusable);
    }
    node.services()
        .start(
            files.watch(found -> access.warn(WarningCode.CONFIGURATION, found.or(store::refresh))));
    node.services().start(certificates.watch(found -> access.warn(WarningCode.CERTIFICATE, found)));
  }
}
