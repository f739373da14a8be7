package dev.regent.controller.tls;

import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Creates a machine's key on the curve P-256, with a certificate that is valid from 1970 to 9999.
 */
public final class KeyMaker {
  private KeyMaker() {}

  /**
   * Creates the key file unless it exists. Only the owner of its directory can read it.
   *
   * @param node the name in the certificate, which is only informational
   * @throws IOException with a message for the operator
   */
  public static void make(Path file, NodeId node) throws IOException {
    if (!Files.exists(file)) {
      try (Keytool keytool = Keytool.beside(file)) {
        Keytool.keep(file, keytool.generate(node.name(), List.of()).text());
      }
    }
  }

  /**
   * Signs the certificate in the file again if its validity starts before 1970, which some clients
   * reject. The key stays, so the other nodes notice nothing.
   *
   * @return whether the certificate was replaced
   */
  public static boolean correct(Path file) throws IOException {
    return correct(file, List.of());
  }

  static boolean correct(Path file, List<String> extensions) throws IOException {
    MemberKey key = MemberKey.read(file);
    if (key.startsTooEarly()) {
      Path real = file.toRealPath();
      try (Keytool keytool = Keytool.beside(real)) {
        Keytool.keep(real, keytool.signAgain(key, extensions).text());
      }
    }
    return key.startsTooEarly();
  }
}
