package dev.regent.agent.daemon.security;

import dev.regent.agent.daemon.startup.Refused;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.VipSettings;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.controller.task.Periodic;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a node's certificates for HTTPS fresh, on a thread of its own. */
public final class CertificateWatch {

  private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private CertificateWatch() {}

  /** {@code found} takes what is to be mended, after each look. */
  public static void start(
      LoadResult.Loaded settings, MemberTls tls, Consumer<Optional<String>> found) throws Refused {
    LocalSettings local = settings.local();
    String host = settings.cell().node(local.self()).orElseThrow().host();
    Stream<String> vips =
        settings.cell().databases().stream()
            .flatMap(one -> one.vip().stream())
            .flatMap(vip -> vip.addresses().stream())
            .map(VipSettings::host);
    var certificates =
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
    AtomicBoolean isFirst = new AtomicBoolean(true);
    Periodic.start(
        "certificates",
        INTERVAL,
        () -> {
          found.accept(certificates.refresh(Instant.now()));
          if (isFirst.getAndSet(false)) {
            correctDates(local, certificates);
          }
        });
  }

  /** This takes seconds, so it must not delay a daemon that has a lease to renew. */
  private static void correctDates(LocalSettings local, HttpsCertificates certificates) {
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
