package dev.regent.agent.daemon.security;

import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.service.Service;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.VipSettings;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.controller.tls.Authority;
import dev.regent.controller.tls.HttpsCertificates;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renews a node's HTTPS certificates on a separate thread. */
public final class CertificateWatch {

  private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final LocalSettings local;
  private final HttpsCertificates certificates;
  private boolean isCorrected;

  public CertificateWatch(LoadResult.Loaded settings, MemberTls tls) throws Refused {
    local = settings.local();
    String host = settings.cluster().node(local.self()).orElseThrow().host();
    Stream<String> vips =
        settings.cluster().databases().stream()
            .flatMap(one -> one.vip().stream())
            .flatMap(vip -> vip.addresses().stream())
            .map(VipSettings::host);
    certificates =
        new HttpsCertificates(
            tls,
            new HttpsCertificates.Sources(
                SecretStore.authority(settings),
                Path.of(local.stateDirectory(), "https.pem"),
                Stream.of(Stream.of(host), vips, local.httpNames().stream())
                    .flatMap(names -> names)
                    .distinct()
                    .toList(),
                local.httpsCertificate().map(Path::of),
                local.httpNames().stream().filter(name -> !name.equalsIgnoreCase(host)).toList()));
  }

  /**
   * Returns the service that checks the certificates. After each check, it passes the problem to
   * {@code found}, or an empty value if there is none.
   */
  public Service watch(Consumer<Optional<String>> found) {
    return tasks -> tasks.every("certificates", INTERVAL, () -> check(found));
  }

  private synchronized void check(Consumer<Optional<String>> found) {
    found.accept(certificates.refresh(Instant.now()));
    if (!isCorrected) {
      isCorrected = true;
      correctDates();
    }
  }

  public synchronized void use(MemberKey key) throws IOException {
    certificates.use(key, Instant.now());
  }

  /**
   * Issues the HTTPS certificate from this certificate authority. If that fails now, the next check
   * tries again and reports the problem.
   */
  public synchronized void use(Authority authority) {
    certificates.use(Optional.of(authority));
    var _ = certificates.refresh(Instant.now());
  }

  /**
   * Reissues the node's and the authority's certificates if they are valid from a date before 1970,
   * which some clients reject. This takes seconds, so it runs here and not during startup, when the
   * daemon has a lease to renew.
   */
  private void correctDates() {
    Path secrets = Path.of(local.secrets().directory());
    try {
      if (KeyMaker.correct(NodeKey.file(local))) {
        certificates.useSelfSigned(MemberKey.read(NodeKey.file(local)));
        LOG.info("Reissued this node's certificate, which started before 1970");
      }
      if (Files.exists(secrets.resolve(Authority.FILE)) && Authority.correct(secrets)) {
        LOG.info(
            "Reissued the authority's certificate, which started before 1970. If a client rejects"
                + " the old copy, give it the output of: regent security authority");
      }
    } catch (IOException failed) {
      LOG.warn(
          "A certificate that starts before 1970 could not be reissued, and some clients reject"
              + " it. Regent tries again at its next start: {}",
          failed.getMessage());
    }
  }
}
