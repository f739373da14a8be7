package dev.regent.controller;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/** Raw bytes for tests of the ports. Each character stands for one byte. */
public final class TlsSamples {
  private TlsSamples() {}

  /** Returns the first record that a TLS client sends. */
  public static String clientHello() throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(null, new TrustManager[0], null);
      SSLEngine engine = context.createSSLEngine();
      engine.setUseClientMode(true);
      ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), record);
      return ISO_8859_1.decode(record.flip()).toString();
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }

  /** Sends all input, and returns the answer, or no text after a reset. A server must not hang. */
  public static String exchange(Socket socket, String input) throws IOException {
    socket.setSoTimeout(30_000);
    try {
      socket.getOutputStream().write(input.getBytes(ISO_8859_1));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    } catch (SocketException reset) {
      return "";
    }
  }
}
