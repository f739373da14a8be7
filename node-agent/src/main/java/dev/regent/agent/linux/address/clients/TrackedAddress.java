package dev.regent.agent.linux.address.clients;

import dev.regent.agent.linux.address.ConnectionTable;
import dev.regent.agent.linux.address.TickleSocket;
import dev.regent.agent.linux.address.clients.core.Connections;
import dev.regent.agent.linux.address.clients.core.KnownClients;
import dev.regent.agent.linux.address.clients.core.Takeover;
import dev.regent.agent.linux.process.Failure;
import dev.regent.controller.task.EssentialThreads;
import dev.regent.controller.task.Periodic;
import dev.regent.protocol.MonotonicTime;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the clients of one virtual address, on a thread of its own (E2). While another node holds
 * the address, this class remembers that node's client connections. When the address appears here,
 * this class ends those connections, and regularly sends the list of this node's own client
 * connections to the other data nodes. It never adds or removes the address.
 */
final class TrackedAddress implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TrackedAddress.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration GENERATION = Duration.ofSeconds(5);

  private final InetAddress address;
  private final ClientTracker.Link link;
  private final Consumer<Optional<String>> warning;
  private final ClientListFile file;
  private final KnownClients none;
  private final AtomicReference<KnownClients> known;
  private final Thread thread = EssentialThreads.platform("clients", this::run);
  private volatile Optional<ListPublisher> publisher = Optional.empty();
  private Optional<Takeover> takeover = Optional.empty();
  private MonotonicTime nextGeneration = MonotonicTime.ZERO;
  private Optional<String> listProblem = Optional.empty();
  private KnownClients saved;
  private boolean isPrepared;

  TrackedAddress(InetAddress address, ClientTracker.Link link, Consumer<Optional<String>> warning) {
    this.address = address;
    this.link = link;
    this.warning = warning;
    this.file = new ClientListFile(link.runDirectory(), address);
    this.none = KnownClients.none(address.getAddress().length);
    this.known = new AtomicReference<>(none);
    this.saved = none;
  }

  void start() {
    thread.start();
  }

  /** Takes a message from another node, if it is about this address. */
  void receive(byte[] message) {
    ListMessage.decode(address, message)
        .ifPresent(
            part -> known.updateAndGet(it -> it.with(part.generation(), part.connections())));
  }

  /** Checks at once whether the address has arrived. */
  void wake() {
    if (publisher.isEmpty()) {
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    try {
      restore();
      Periodic.repeat(CHECK_INTERVAL, this::step);
    } finally {
      publisher.ifPresent(ListPublisher::close);
      warning.accept(Optional.empty());
    }
  }

  /**
   * Loads the clients that the previous daemon saved, unless the node that holds the address has
   * already sent a list.
   */
  private void restore() {
    try {
      saved = file.read();
      known.compareAndSet(none, saved);
    } catch (IOException failed) {
      LOG.warn("Cannot read the saved clients of {}: {}", text(), Failure.describe(failed));
    }
  }

  private Duration step() {
    Optional<String> problem;
    try {
      prepare();
      if (ConnectionTable.isLocal(address)) {
        hold();
      } else {
        release();
      }
      save();
      problem = listProblem;
    } catch (IOException failed) {
      problem = Optional.of(Failure.describe(failed));
    }
    if (!thread.isInterrupted()) {
      warning.accept(
          problem.map(why ->
              "when %s moves, its clients may wait for their own timeouts: %s"
                  .formatted(text(), why)));
    }
    MonotonicTime now = link.clock().get();
    MonotonicTime check = now.plus(CHECK_INTERVAL);
    MonotonicTime next = takeover.map(it -> MonotonicTime.min(it.due(), check)).orElse(check);
    LockSupport.parkNanos(next.since(now).toNanos());
    return Duration.ZERO;
  }

  /**
   * Checks that a raw socket can be opened. This runs on standbys too, so that a missing capability
   * is reported long before a failover.
   */
  private void prepare() throws IOException {
    if (!isPrepared) {
      TickleSocket.check(address);
      isPrepared = true;
    }
  }

  private void hold() throws IOException {
    MonotonicTime now = link.clock().get();
    if (publisher.isEmpty()) {
      publisher = Optional.of(new ListPublisher(address, link));
      takeover = Takeover.begin(known.get(), now);
      nextGeneration = now;
    }
    takeover.filter(it -> now.isAtLeast(it.due())).ifPresent(this::tickle);
    if (now.isAtLeast(nextGeneration)) {
      nextGeneration = now.plus(GENERATION);
      listProblem = publish(publisher.orElseThrow());
    }
  }

  private void tickle(Takeover due) {
    try {
      int refused = TickleRound.send(address, due);
      if (due.round() == 0) {
        LOG.info(
            "Ending the previous holder's connections: address={} connections={} unreachable={}",
            text(),
            due.clients().size(),
            refused);
      }
    } catch (IOException failed) {
      LOG.warn(
          "Cannot send from {} to its previous holder's clients: {}", text(), failed.getMessage());
    }
    takeover = due.afterRound(link.clock().get());
    if (takeover.isEmpty()) {
      known.set(none);
    }
  }

  private static Optional<String> publish(ListPublisher list) {
    try {
      return list.publishAll() == 0
          ? Optional.empty()
          : Optional.of("it has more than %d connections".formatted(Connections.MOST));
    } catch (IOException failed) {
      return Optional.of(
          "the kernel does not list connections (sock_diag): " + failed.getMessage());
    }
  }

  private void release() {
    publisher.ifPresent(ListPublisher::close);
    publisher = Optional.empty();
    takeover = Optional.empty();
    listProblem = Optional.empty();
  }

  private void save() throws IOException {
    KnownClients current = known.get();
    if (!current.equals(saved)) {
      file.write(current);
      saved = current;
    }
  }

  private String text() {
    return address.getHostAddress();
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
