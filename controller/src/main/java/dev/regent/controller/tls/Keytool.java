package dev.regent.controller.tls;

import dev.regent.controller.os.ChildJvm;
import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * One use of {@code keytool}, which every Java runtime has. It is needed because the platform has
 * no API that signs a certificate.
 *
 * @param directory a private temporary directory, which {@link #close} deletes
 */
record Keytool(Path directory) implements AutoCloseable {
  /**
   * The keytool options for a certificate that is valid from 1970 until the end of 9999 in UTC.
   * X.509 cannot express a later year, and the TLS library rustls rejects dates before 1970.
   */
  static final List<String> FOR_EVER =
      List.of("-startdate", "1970/01/01 00:00:00", "-validity", "2932895");

  /**
   * The key store requires a password, but this one is no secret. Only the directory's mode
   * protects the keys.
   */
  private static final String PASSWORD = "for a moment";

  /**
   * The properties that set how often the key store's password is hashed. They are set to 1,
   * because the password protects nothing, and the hashing would take half of keytool's time.
   */
  private static final List<String> ITERATION_COUNTS =
      Stream.of("keyPbe", "certPbe", "mac")
          .map("keystore.pkcs12.%sIterationCount"::formatted)
          .toList();

  static {
    ITERATION_COUNTS.forEach(name -> System.setProperty(name, "1"));
  }

  static Keytool beside(Path file) throws IOException {
    return new Keytool(
        Files.createTempDirectory(
            Objects.requireNonNull(file.toAbsolutePath().getParent()),
            ".key",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))));
  }

  private Path store() {
    return directory.resolve("store");
  }

  /** Creates the key store with these keys, by their aliases. */
  void put(Map<String, MemberKey> keys) throws IOException {
    try (OutputStream out = Files.newOutputStream(store())) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (var key : keys.entrySet()) {
        store.setKeyEntry(
            key.getKey(),
            key.getValue().secret(),
            PASSWORD.toCharArray(),
            new X509Certificate[] {key.getValue().certificate()});
      }
      store.store(out, PASSWORD.toCharArray());
    } catch (GeneralSecurityException unusable) {
      throw new IOException(
          "cannot write the key store for keytool: " + unusable.getMessage(), unusable);
    }
  }

  /** Generates a key on the curve P-256, with a certificate that never expires. */
  MemberKey generate(String name, List<String> more) throws IOException {
    run(
        List.of(
            "-genkeypair",
            "-alias",
            "new",
            "-keyalg",
            MemberKey.ALGORITHM,
            "-groupname",
            "secp256r1",
            "-sigalg",
            "SHA256withECDSA",
            "-dname",
            "CN=" + name),
        Stream.concat(FOR_EVER.stream(), more.stream()).toList());
    return take();
  }

  /**
   * Returns the same key with a new self-signed certificate that has the same name and never
   * expires.
   */
  MemberKey signAgain(MemberKey key, List<String> extensions) throws IOException {
    put(Map.of("new", key));
    run(
        List.of("-selfcert", "-alias", "new", "-sigalg", "SHA256withECDSA"),
        Stream.concat(FOR_EVER.stream(), extensions.stream()).toList());
    return take();
  }

  private MemberKey take() throws IOException {
    try {
      KeyStore keys = KeyStore.getInstance(store().toFile(), PASSWORD.toCharArray());
      return new MemberKey(
          (PrivateKey) keys.getKey("new", PASSWORD.toCharArray()),
          (X509Certificate) keys.getCertificate("new"));
    } catch (GeneralSecurityException unreadable) {
      throw new IOException(
          "cannot read the key store that keytool wrote: " + unreadable.getMessage(), unreadable);
    }
  }

  /** Runs keytool and returns its output. */
  String run(List<String> arguments, List<String> more) throws IOException {
    List<String> usual =
        List.of(
            ChildJvm.program("keytool"),
            "-J-XX:TieredStopAtLevel=1",
            "-J-XX:+UseSerialGC",
            "-J-Duser.timezone=UTC",
            "-storetype",
            "PKCS12",
            "-storepass",
            PASSWORD,
            "-keystore",
            store().toString());
    List<String> counts = ITERATION_COUNTS.stream().map("-J-D%s=1"::formatted).toList();
    ProcessBuilder builder =
        new ProcessBuilder(Stream.of(usual, counts, arguments, more).flatMap(List::stream).toList())
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().keySet().removeAll(ChildJvm.OPTION_VARIABLES);
    Process keytool = builder.start();
    keytool.getOutputStream().close();
    String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (keytool.onExit().join().exitValue() != 0) {
      throw new IOException("keytool could not make a certificate: " + said.strip());
    }
    return said;
  }

  /**
   * Writes a key file durably, readable only by its owner. The file gets the owner of its
   * directory, because the daemon may run as another user than the command that makes the key.
   */
  static void keep(Path file, String text) throws IOException {
    AtomicFile.secret(file)
        .ownedBy(Files.getOwner(Objects.requireNonNull(file.toAbsolutePath().getParent())))
        .write(text, Durability.DURABLE);
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(directory);
  }
}
