package dev.regent.controller.actor.transport;

import akka.actor.ActorCell;
import akka.actor.ActorRef;
import akka.stream.impl.FanIn;
import akka.stream.impl.io.TLSActor;
import dev.regent.controller.tls.MemberTls;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Limits the connections to a cluster port whose clients have not yet authenticated with a key.
 * Artery, Akka's remote transport, accepts any number of them. {@link AddressFilter} keeps out
 * hosts that are not nodes, but any user of a node's machine can still connect. At the limit, the
 * oldest such connection is closed, so that idle ones cannot keep a node out.
 *
 * <p>Artery has no API for ending a connection. This class therefore reports a failure to the actor
 * that runs the connection's TLS, which depends on the internals of Akka 2.8.
 */
public final class OpenHandshakes {
  private final Deque<Handshake> open = new ArrayDeque<>();

  private record Handshake(SSLEngine engine, ActorRef actor) {}

  /** Returns the limit for one port. Each node opens two connections, possibly at the same time. */
  public static int limit(int nodes) {
    return 8 + 2 * nodes;
  }

  /**
   * Registers a new handshake, and closes the oldest ones beyond the limit. It must be called where
   * Akka asks for the engine, which is in the constructor of the connection's TLS actor.
   */
  public synchronized void add(SSLEngine engine, int nodes) {
    open.removeIf(one -> MemberTls.shown(one.engine().getSession()).isPresent());
    // While an actor is being constructed, Akka's context stack has a marker at index 0 and the
    // actor's context at index 1.
    open.add(new Handshake(engine, ActorCell.contextStack().get().apply(1).self()));
    while (open.size() > limit(nodes)) {
      SSLException reason = new SSLException("too many connections have not proved a key");
      open.remove()
          .actor()
          .tell(new FanIn.OnError(TLSActor.TransportIn(), reason), ActorRef.noSender());
    }
  }
}
