package dev.regent.controller.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** Runs a TLS handshake between two {@link SSLEngine}s in this process, without a network. */
public final class Handshake {
  /** More steps than any handshake takes. */
  private static final int STEPS_MAX = 100;

  private final ByteBuffer nothing = ByteBuffer.allocate(0);
  private final ByteBuffer heard;

  private Handshake(SSLEngine any) {
    heard = ByteBuffer.allocate(any.getSession().getApplicationBufferSize());
  }

  /**
   * Completes the handshake.
   *
   * @throws SSLException if one engine refuses the other
   */
  public static void between(SSLEngine client, SSLEngine server) throws SSLException {
    int size = 2 * client.getSession().getPacketBufferSize();
    ByteBuffer toServer = ByteBuffer.allocate(size);
    ByteBuffer toClient = ByteBuffer.allocate(size);
    Handshake handshake = new Handshake(client);
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0; isUnderWay(client) || isUnderWay(server); i++) {
      if (i == STEPS_MAX) {
        throw new SSLException("a handshake does not end");
      }
      handshake.step(client, toClient, toServer);
      handshake.step(server, toServer, toClient);
    }
  }

  private static boolean isUnderWay(SSLEngine engine) {
    return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
  }

  private void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_TASK -> {
        for (Runnable task = engine.getDelegatedTask();
            task != null;
            task = engine.getDelegatedTask()) {
          task.run();
        }
      }
      case NEED_WRAP -> engine.wrap(nothing, out);
      case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
        in.flip();
        engine.unwrap(in, heard);
        in.compact();
      }
      case FINISHED, NOT_HANDSHAKING -> {
        // This engine is waiting for the other one.
      }
    }
  }
}
