package dev.regent.agent.linux.address.clients;

import dev.regent.agent.linux.address.ConnectionTable;
import dev.regent.agent.linux.address.NewConnections;
import dev.regent.agent.linux.address.clients.core.Connections;
import dev.regent.agent.linux.address.clients.core.MessageBudget;
import dev.regent.controller.task.EssentialThreads;
import dev.regent.controller.task.Periodic;
import dev.regent.protocol.MonotonicTime;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Tells the other data nodes about the clients of an address, for as long as this node holds it.
 *
 * <p>Reading the kernel's table of TCP connections is too expensive to do often, and would miss
 * most of the short connections of a client that reconnects for each request. In addition to the
 * occasional full list from that table, a thread therefore reports each connection when its SYN
 * arrives.
 */
final class ListPublisher implements AutoCloseable {
  /**
   * The pause between the parts of a long list, so that the list does not hold up the voters'
   * messages, which use the same transport.
   */
  private static final Duration BETWEEN_PARTS = Duration.ofMillis(5);

  /** The longest wait for a SYN. It is limited because an interrupt does not end that wait. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  private final InetAddress address;
  private final ClientTracker.Link link;
  private final Thread reporter;
  private volatile long generation = ThreadLocalRandom.current().nextLong();
  private MessageBudget budget;

  ListPublisher(InetAddress address, ClientTracker.Link link) throws IOException {
    this.address = address;
    this.link = link;
    this.budget = new MessageBudget(link.clock().get());
    NewConnections arrivals = new NewConnections(address);
    this.reporter = EssentialThreads.platform("new-clients", () -> report(arrivals));
    reporter.start();
  }

  /**
   * Sends all open connections under a new generation number, which tells the receivers that a new
   * edition of the list begins (see {@code KnownClients}). Returns how many connections were left
   * out because of the limit {@link Connections#MOST}.
   */
  int publishAll() throws IOException {
    long next = ThreadLocalRandom.current().nextLong();
    generation = next;
    var found = new Connections.Builder(address.getAddress());
    ConnectionTable.forEach(address, found::add);
    Connections all = found.build();
    int most = ListMessage.mostConnections(address);
    send(next, all.slice(0, most));
    for (int from = most; from < all.size(); from += most) {
      LockSupport.parkNanos(BETWEEN_PARTS.toNanos());
      send(next, all.slice(from, most));
    }
    return found.omitted();
  }

  private void report(NewConnections arrivals) {
    try (arrivals) {
      Periodic.repeat(LONGEST_WAIT, () -> reportNext(arrivals));
    }
  }

  private Duration reportNext(NewConnections arrivals) {
    arrivals.await(LONGEST_WAIT);
    var found = new Connections.Builder(address.getAddress());
    arrivals.take(ListMessage.mostConnections(address), found::add);
    Connections arrived = found.build();
    if (arrived.size() == 0 || Thread.currentThread().isInterrupted()) {
      return Duration.ZERO;
    }
    send(generation, arrived);
    MonotonicTime now = link.clock().get();
    budget = budget.spend(now);
    return budget.pause(now);
  }

  private void send(long number, Connections part) {
    link.peers().accept(new ListMessage(number, part).encode(address));
  }

  @Override
  public void close() {
    reporter.interrupt();
  }
}
