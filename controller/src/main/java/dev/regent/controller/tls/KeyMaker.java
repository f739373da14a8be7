package dev.regent.controller.tls;

import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Makes a machine's key: elliptic, on P-256, with a certificate that holds from 1970 to 9999. */
public final class KeyMaker {
  private KeyMaker() {}

  /**
   * Makes the file, which the owner of its directory alone can read. One that is there stays.
   *
   * @param node named in the certificate, for people who look at it
   * @throws IOException with a sentence for people
   */
  public static void make(Path file, NodeId node) throws IOException {
    if (!Files.exists(file)) {
      try (Keytool keytool = Keytool.beside(file)) {
        Keytool.keep(file, keytool.generate(node.name(), List.of()).text());
      }
    }
  }

  /**
   * Signs the certificate in the file again if it starts before 1970. The key stays, so the other
   * nodes notice nothing.
   *
   * @return whether it was replaced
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
