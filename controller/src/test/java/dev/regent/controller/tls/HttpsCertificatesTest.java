package dev.regent.controller.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies certificates as a client would, with the JDK's own rules for authorities and names. */
@Tag("process")
class HttpsCertificatesTest {
  private static final NodeId A = new NodeId("a");
  private static final String HOST = "10.0.0.1";
  private static final String OUTSIDE = "db.example.org";

  private static final String KEY_IDENTIFIER = "2.5.29.14";

  @TempDir Path directory;
  private MemberTls tls;
  private Authority authority;

  @BeforeEach
  void make() throws IOException {
    KeyMaker.make(directory.resolve("key"), A);
    MemberKey key = MemberKey.read(directory.resolve("key"));
    var cluster = new ClusterSecurity(new TreeMap<>(Map.of(A, key.digest())), new TreeMap<>());
    tls = MemberTls.of(A, key, () -> cluster, (_, _) -> {});
    authority = Authority.make(directory);
  }

  @Test
  void anIssuedCertificateIsForTheNodesKeyAndIsRenewedAMonthEarly() throws Exception {
    HttpsCertificates certificates = of(Optional.of(authority), Optional.empty());
    assertThat(certificates.refresh(Instant.now())).isEmpty();
    X509Certificate first = verified(HOST);
    assertThat(MemberKey.digest(first.getPublicKey())).isEqualTo(tls.own().digest());
    assertThatThrownBy(() -> verified("other.example.org")).isInstanceOf(SSLException.class);

    assertThat(Duration.between(first.getNotBefore().toInstant(), first.getNotAfter().toInstant()))
        .hasDays(90);

    certificates.refresh(inDays(58));
    assertThat(verified(OUTSIDE)).isEqualTo(first);
    certificates.refresh(inDays(60));
    assertThat(verified(OUTSIDE)).isNotEqualTo(first);

    authority = Authority.make(directory);
    of(Optional.of(authority), Optional.empty()).refresh(Instant.now());
    verified(HOST).verify(authority.key().certificate().getPublicKey());
  }

  @Test
  void anOperatorsCertificateIsReloadedWarnedOfAndOutlivesADamagedFile() throws Exception {
    Path file = directory.resolve("company.pem");
    authority.issueForEver(file, List.of(OUTSIDE));
    HttpsCertificates certificates = of(Optional.empty(), Optional.of(file));
    assertThat(certificates.refresh(Instant.now())).isEmpty();
    X509Certificate first = verified(OUTSIDE);
    Handshake.between(tls.calling(A), tls.calledByAnybody());

    for (String damaged : List.of("", Pem.text(first) + Pem.text(tls.own().secret()))) {
      Files.writeString(file, damaged);
      assertThat(certificates.refresh(Instant.now()).orElseThrow()).contains("cannot be used");
      assertThat(verified(OUTSIDE)).isEqualTo(first);
    }

    authority.issue(file, List.of(HOST), tls.own(), 40);
    assertThat(certificates.refresh(inDays(8))).isEmpty();
    assertThat(certificates.refresh(inDays(10)).orElseThrow()).contains("company.pem expires");
    assertThat(verified(HOST)).isNotEqualTo(first);
  }

  @Test
  void certificatesThatStartIn1969AreReissuedAndEitherAuthorityVerifiesThem() throws Exception {
    Path file = directory.resolve("server.pem");
    MemberKey before = misdated(authority.key(), directory.resolve(Authority.FILE));
    misdated(tls.own(), directory.resolve("key"));
    misdated(tls.own(), file);
    authority = Authority.read(directory);

    assertThat(authority.correctIssued(file, List.of(HOST))).isTrue();
    assertThat(Authority.correct(directory)).isTrue();
    assertThat(KeyMaker.correct(directory.resolve("key"))).isTrue();

    assertThat(Authority.correct(directory)).as("a second time").isFalse();
    assertThat(MemberKey.read(directory.resolve("key")).digest()).isEqualTo(tls.own().digest());
    for (String name : List.of("server.pem", "key", Authority.FILE)) {
      assertThat(MemberKey.read(directory.resolve(name)).certificate().getNotBefore())
          .isEqualTo("1970-01-01T00:00:00Z");
    }
    of(Optional.of(authority), Optional.empty()).refresh(Instant.now());
    authority = Authority.read(directory);
    assertThat(authority.key().certificate().getBasicConstraints()).isZero();
    assertThat(authority.key().certificate().getExtensionValue(KEY_IDENTIFIER))
        .isNotNull()
        .isEqualTo(before.certificate().getExtensionValue(KEY_IDENTIFIER));
    verified(HOST).verify(authority.key().certificate().getPublicKey());
  }

  @Test
  void theMachinesTimeZoneDoesNotMoveTheStart() throws IOException {
    try (Keytool keytool = Keytool.beside(directory.resolve("any"))) {
      keytool.put(Map.of("key", tls.own()));
      assertThat(keytool.run(List.of("-list", "-J-XshowSettings:properties"), List.of()))
          .contains("user.timezone = UTC");
    }
  }

  /** Writes the key with the certificate that an older release made in Tokyo; returns the key. */
  private MemberKey misdated(MemberKey key, Path file) throws IOException {
    try (Keytool keytool = Keytool.beside(file)) {
      keytool.put(Map.of("old", key));
      keytool.run(
          List.of("-selfcert", "-alias", "old", "-J-Duser.timezone=Asia/Tokyo"), Keytool.FOR_EVER);
      String old = keytool.run(List.of("-exportcert", "-rfc", "-alias", "old"), List.of());
      Keytool.keep(file, new MemberKey(key.secret(), Pem.certificates(old).getFirst()).text());
    }
    return key;
  }

  private static Instant inDays(int days) {
    return Instant.now().plus(Duration.ofDays(days));
  }

  private HttpsCertificates of(Optional<Authority> own, Optional<Path> given) {
    return new HttpsCertificates(
        tls,
        new HttpsCertificates.Sources(
            own, directory.resolve("https.pem"), List.of(HOST, OUTSIDE), given, List.of(OUTSIDE)));
  }

  private X509Certificate verified(String host) throws Exception {
    KeyStore roots = KeyStore.getInstance("PKCS12");
    roots.load(null, null);
    roots.setCertificateEntry("root", authority.key().certificate());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(roots);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    SSLEngine client = context.createSSLEngine(host, 7481);
    client.setUseClientMode(true);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    client.setSSLParameters(parameters);
    Handshake.between(client, tls.calledByAnybody());
    return (X509Certificate) client.getSession().getPeerCertificates()[0];
  }
}
