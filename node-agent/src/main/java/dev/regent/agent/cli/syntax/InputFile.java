package dev.regent.agent.cli.syntax;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/** Reads the files that a user names on the command line, up to a limit. */
public final class InputFile {
  private static final int MAX_MB = 1;
  private static final int MAX_BYTES = MAX_MB << 20;

  private InputFile() {}

  /** Reads a file, which may be a pipe or a device. */
  public static byte[] bytes(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new IOException("%s exceeds the limit of %d MB".formatted(file, MAX_MB));
      }
      return bytes;
    }
  }

  /** Reads text in UTF-8, or in UTF-16 if the file starts with its byte-order mark. */
  public static String text(Path file) throws IOException {
    byte[] bytes = bytes(file);
    String start = HexFormat.of().formatHex(bytes, 0, Math.min(2, bytes.length));
    boolean utf16 = start.equals("fffe") || start.equals("feff");
    String text = new String(bytes, utf16 ? StandardCharsets.UTF_16 : UTF_8);
    return text.startsWith("\ufeff") ? text.substring(1) : text;
  }

  /** Reads an API token or a join token. No error quotes the file, whose content is secret. */
  public static String token(Path file) throws IOException {
    String token = text(file).strip();
    if (!token.matches("[ -~]{0,1024}")) {
      throw new IOException(file + " must contain the token on one line and nothing else");
    }
    return token;
  }
}
