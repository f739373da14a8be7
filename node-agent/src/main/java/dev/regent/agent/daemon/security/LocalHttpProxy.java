package dev.regent.agent.daemon.security;

import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.tls.MemberTls;
import java.io.IOException;
import java.net.Socket;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A secured cell's HTTP for programs of this machine's root, without TLS and tokens.
 *
 * <p>What comes is passed on to this node's port for commands, by the machine's own key. So it may
 * do what that key may, and the history says so.
 */
public final class LocalHttpProxy {
  private static final Logger LOG = LoggerFactory.getLogger(LocalHttpProxy.class);

  private final MemberTls tls;
  private final NodeSettings self;

  private LocalHttpProxy(MemberTls tls, NodeSettings self) {
    this.tls = tls;
    this.self = self;
  }

  /** Listens in the run directory until it is closed. */
  public static RootSocket open(Path run, MemberTls tls, NodeSettings self) throws IOException {
    LocalHttpProxy door = new LocalHttpProxy(tls, self);
    return RootSocket.open(
        run, "http.sock", caller -> Thread.ofVirtual().start(() -> door.passOn(caller)));
  }

  private void passOn(SocketChannel caller) {
    try (caller;
        Socket node = tls.socketsTo(self.id()).createSocket(self.host(), self.httpsPort())) {
      Thread answers = Thread.ofVirtual().start(() -> answer(node, caller));
      Channels.newInputStream(caller).transferTo(node.getOutputStream());
      node.shutdownOutput();
      answers.join();
    } catch (IOException gone) {
      LOG.debug("a request broke off: {}", gone.getMessage());
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  /** When the node hangs up, so does this. */
  private static void answer(Socket node, SocketChannel caller) {
    try (caller) {
      node.getInputStream().transferTo(Channels.newOutputStream(caller));
    } catch (IOException gone) {
      LOG.debug("an answer broke off: {}", gone.getMessage());
    }
  }
}
