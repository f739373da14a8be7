package dev.regent.simulation.mutants.scene.holder;

import static dev.regent.simulation.mutants.scene.SceneKit.require;

import dev.regent.agent.linux.address.clients.core.Connections;
import dev.regent.agent.linux.address.clients.core.KnownClients;
import dev.regent.agent.linux.address.clients.core.Takeover;
import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.mutants.Directed;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * E2: the node that holds a virtual IP address regularly sends the list of its client connections
 * to the other data nodes ({@link KnownClients}). It dies after it has sent only a part of the
 * newest list. The node that takes the address over must still end every open connection.
 *
 * <p>The new holder sends repeated bare TCP ACKs to the clients ({@link Takeover}). Each client's
 * kernel answers, and the new holder's kernel, which does not know the connection, replies with a
 * reset. The scene has two obstacles: the clients' first answers go to the old holder's MAC
 * address, and one client ignores the first ACK because the ACK's sequence number lies in that
 * client's receive window.
 */
public final class LostClients implements Directed {
  private static final byte[] SERVER = {10, 0, 0, 100};
  private static final byte[] CLIENT = {10, 0, 0, 9};
  private static final int CLOSED = 1;
  private static final int REPORTED_TWICE = 2;
  private static final int REPORTED_ONCE = 3;
  private static final int UNLUCKY = 4;
  private static final MonotonicTime ANNOUNCED = MonotonicTime.ZERO.plus(Duration.ofMillis(100));
  private static final MonotonicTime LIMIT = MonotonicTime.ZERO.plus(Duration.ofSeconds(2));

  @Override
  public void play() {
    KnownClients known =
        KnownClients.none(SERVER.length)
            .with(1, from(CLOSED, REPORTED_TWICE))
            .with(2, from(REPORTED_TWICE, REPORTED_ONCE))
            .with(3, from(REPORTED_TWICE, UNLUCKY));
    SortedSet<Integer> ended = new TreeSet<>();
    Optional<Takeover> next = Takeover.begin(known, MonotonicTime.ZERO);
    while (next.isPresent() && next.get().due().isBefore(LIMIT)) {
      Takeover round = next.get();
      for (int i = 0; i < round.clients().size(); i++) {
        int port = round.clients().clientPort(i);
        require(port != CLOSED, "a connection that was closed long ago gets no packet");
        if (round.due().isAtLeast(ANNOUNCED) && (port != UNLUCKY || round.sequence() != 0)) {
          ended.add(port);
        }
      }
      next = round.afterRound(round.due());
    }
    require(ended.size() == 3, "every connection ends within 2 s, but only these did: " + ended);
  }

  private static Connections from(int... ports) {
    var list = new Connections.Builder(SERVER);
    for (int port : ports) {
      list.add(CLIENT, port, 5432);
    }
    return list.build();
  }
}
