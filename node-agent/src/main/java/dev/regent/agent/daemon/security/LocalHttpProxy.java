package dev.regent.agent.daemon.security;

import dev.regent.agent.linux.process.OwnAddress;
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
 * Gives root on this machine access to a secured cluster's HTTP API without TLS or API tokens.
 *
 * <p>Requests are forwarded to this node's HTTPS port with the machine's own key. They have that
 * key's permissions, and the history attributes them to it.
 */
public final class LocalHttpProxy {
  private static final Logger LOG = LoggerFactory.getLogger(LocalHttpProxy.class);

  private final MemberTls tls;
  private final NodeSettings self;
  private final OwnAddress own;

  private LocalHttpProxy(MemberTls tls, NodeSettings self, OwnAddress own) {
    this.own = own;
    this.tls = tls;
    this.self = self;
  }

  /** Returns the service that listens on a socket in the run directory. */
  public static RootSocket socket(Path run, MemberTls tls, NodeSettings self) {
    LocalHttpProxy proxy = new LocalHttpProxy(tls, self, new OwnAddress(run));
    return new RootSocket(
        run, "http.sock", caller -> Thread.ofVirtual().start(() -> proxy.passOn(caller)));
  }

  private void passOn(SocketChannel caller) {
    try (caller;
        Socket node = tls.socketsTo(self.id()).createSocket()) {
      node.connect(own.resolve(self.host(), self.httpsPort()));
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

  /** Copies the response, and closes the caller's connection when the node closes its own. */
  private static void answer(Socket node, SocketChannel caller) {
    try (caller) {
      node.getInputStream().transferTo(Channels.newOutputStream(caller));
    } catch (IOException gone) {
      LOG.debug("an answer broke off: {}", gone.getMessage());
    }
  }
}
