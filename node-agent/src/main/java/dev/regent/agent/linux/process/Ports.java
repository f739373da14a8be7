package dev.regent.agent.linux.process;

import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Probes the TCP ports of other machines. */
public final class Ports {
  private static final int CONNECT_MILLIS = 1_000;

  private Ports() {}

  public static boolean isListening(Endpoint at) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(at.host(), at.port()), CONNECT_MILLIS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
