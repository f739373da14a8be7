package dev.regent.agent.daemon;

import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.LocalSettings;
import dev.regent.config.settings.VipSettings;
import dev.regent.controller.task.Periodic;
import dev.regent.controller.tls.HttpsCertificates;
import dev.regent.controller.tls.MemberTls;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Keeps a node's certificates for HTTPS fresh, on a thread of its own. */
final class CertificateWatch {
  static final String WARNING = "certificate";

  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private CertificateWatch() {}

  /** {@code found} takes what is to be mended, after each look. */
  static void start(LoadResult.Loaded settings, MemberTls tls, Consumer<Optional<String>> found)
      throws Refused {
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
    Periodic.start(
        "certificates", INTERVAL, () -> found.accept(certificates.refresh(Instant.now())));
  }
}
