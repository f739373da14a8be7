package dev.regent.agent.service.notify;

import dev.regent.agent.linux.process.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The certificate authorities that may vouch for a webhook: the machine's, those in the operator's
 * PEM file, and those of the Java runtime. A source that is unusable does not affect the others.
 */
final class WebhookTrust {
  /** Where Debian, Red Hat and SUSE keep the machine's authorities. */
  private static final List<Path> BUNDLES =
      List.of(
          Path.of("/etc/ssl/certs/ca-certificates.crt"),
          Path.of("/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"),
          Path.of("/etc/ssl/ca-bundle.pem"));

  private static final long LARGEST_FILE = 2 << 20;

  private final List<Path> bundles;
  private final Optional<Path> own;
  private List<Optional<FileTime>> readAt = List.of();
  private Optional<Loaded> loaded = Optional.empty();

  /** The authorities, and why some sources could not be used. */
  record Loaded(SSLContext context, List<String> problems) {}

  WebhookTrust(Optional<Path> own) {
    this(BUNDLES, own);
  }

  WebhookTrust(List<Path> bundles, Optional<Path> own) {
    this.bundles = bundles;
    this.own = own;
  }

  /** Reads the files at the first call, and again whenever one has changed or was unusable. */
  synchronized Loaded current() throws GeneralSecurityException, IOException {
    List<Path> files = Stream.concat(bundles.stream().filter(Files::exists), own.stream()).toList();
    List<Optional<FileTime>> times = files.stream().map(WebhookTrust::modified).toList();
    if (loaded.filter(one -> one.problems().isEmpty()).isEmpty() || !times.equals(readAt)) {
      loaded = Optional.of(load(files));
      readAt = times;
    }
    return loaded.orElseThrow();
  }

  private static Optional<FileTime> modified(Path file) {
    try {
      return Optional.of(Files.getLastModifiedTime(file));
    } catch (IOException reportedWhenItIsRead) {
      return Optional.empty();
    }
  }

  private static Loaded load(List<Path> files) throws GeneralSecurityException, IOException {
    List<Certificate> authorities = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    for (Path file : files) {
      try {
        authorities.addAll(read(file));
      } catch (IOException unreadable) {
        problems.add("%s cannot be read (%s)".formatted(file, Failure.describe(unreadable)));
      } catch (CertificateException malformed) {
        problems.add(file + " is not a file of PEM certificates");
      }
    }
    try {
      authorities.addAll(ofTheRuntime());
    } catch (GeneralSecurityException unusable) {
      problems.add("the Java trust store (javax.net.ssl.trustStore) cannot be read");
    }
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    for (Certificate authority : authorities.stream().distinct().toList()) {
      store.setCertificateEntry("authority-" + store.size(), authority);
    }
    TrustManagerFactory factory = factory();
    factory.init(store);
    return new Loaded(context(factory.getTrustManagers()), List.copyOf(problems));
  }

  /**
   * Returns a TLS context with these trust managers. If none is given, the context trusts no server
   * and reads no trust store.
   */
  static SSLContext context(TrustManager... trusted) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trusted, null);
    return context;
  }

  private static List<Certificate> read(Path file) throws IOException, CertificateException {
    if (Files.size(file) > LARGEST_FILE || !Files.isRegularFile(file)) {
      throw new CertificateException();
    }
    try (InputStream bytes = Files.newInputStream(file)) {
      List<Certificate> found =
          List.copyOf(CertificateFactory.getInstance("X.509").generateCertificates(bytes));
      if (found.isEmpty()) {
        throw new CertificateException();
      }
      return found;
    }
  }

  private static List<Certificate> ofTheRuntime() throws GeneralSecurityException {
    TrustManagerFactory factory = factory();
    factory.init((KeyStore) null);
    return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
  }

  private static TrustManagerFactory factory() throws GeneralSecurityException {
    return TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
  }
}
