package dev.regent.controller.http;

import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Sends exact bytes, like a program that uses no HTTP library. */
record RawRequests(Endpoint server) {
  private static final int PATIENCE_MILLIS = 5_000;

  /** Sends the lines with CRLF endings, and returns the whole response. */
  String send(String... lines) {
    try (Socket socket = new Socket(server.host(), server.port())) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      String request = String.join("\r\n", lines) + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(String.join(" | ", lines), e);
    }
  }

  /** Returns the status code, or 0 if the response is not HTTP. */
  int code(String... lines) {
    String answer = send(lines);
    return answer.startsWith("HTTP/1.") ? Integer.parseInt(answer.substring(9, 12)) : 0;
  }
}
