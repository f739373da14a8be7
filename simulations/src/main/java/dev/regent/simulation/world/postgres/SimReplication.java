package dev.regent.simulation.world.postgres;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.PostgresView;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The WAL senders and the WAL receiver of one postmaster. */
final class SimReplication {
  private static final long RETRIEVE_INTERVAL = 500 * Nanos.MILLI;
  private static final long REPLY_INTERVAL = 500 * Nanos.MILLI;

  private final SimPostmaster server;
  private final Sim sim;
  private final SimDirectory directory;
  private final SortedMap<NodeId, Stream> senders = new TreeMap<>();
  private Optional<Stream> receiver = Optional.empty();
  private boolean stopping;

  SimReplication(SimPostmaster server, Sim sim, SimDirectory directory) {
    this.server = server;
    this.sim = sim;
    this.directory = directory;
  }

  /** Sends the WAL receiver's feedback periodically from now on. */
  void replyPeriodically() {
    sim.agenda()
        .after(
            REPLY_INTERVAL,
            server.life(),
            () -> {
              receiver.ifPresent(Stream::reply);
              replyPeriodically();
            });
  }

  /** Tries periodically to start the WAL receiver while the server is in recovery. */
  void retrieve() {
    if (server.phase() == SimPostmaster.Phase.RECOVERY) {
      retrieveSoon();
      sim.agenda().after(RETRIEVE_INTERVAL, server.life(), this::retrieve);
    }
  }

  /** Starts the WAL receiver. The startup process does so only when it has nothing to replay. */
  void retrieveSoon() {
    if (receiver.isEmpty() && server.isWaitingForWal()) {
      directory
          .upstream
          .flatMap(server.home()::reachable)
          .map(SimPostmaster::replication)
          .ifPresent(this::connect);
    }
  }

  private void connect(SimReplication upstream) {
    boolean possible =
        upstream.server.phase() != SimPostmaster.Phase.STARTING
            && !upstream.stopping
            && upstream.directory.systemId.equals(directory.systemId)
            && upstream.wal().contains(wal().flushedEnd())
            && upstream.wal().flushedEnd().lsn().isAtLeast(wal().flushedEnd().lsn())
            && upstream.directory.hasWalFrom(wal().flushedEnd().lsn());
    if (possible) {
      if (!upstream.wal().timeline().equals(wal().byteEnd().timeline())) {
        wal().forgetTorn();
      }
      Stream stream = new Stream(sim, upstream.server, server);
      Stream old = upstream.senders.put(server.node(), stream);
      if (old != null) {
        old.dropSender();
        upstream.senders.put(server.node(), stream);
      }
      receiver = Optional.of(stream);
      stream.open();
    }
  }

  void lost(Stream stream) {
    senders.remove(stream.standby(), stream);
    if (receiver.filter(stream::equals).isPresent()) {
      receiver = Optional.empty();
    }
  }

  void stopReceiving() {
    receiver.ifPresent(Stream::dropReceiver);
  }

  void stopSending() {
    List.copyOf(senders.values()).forEach(Stream::dropSender);
  }

  /** Returns whether every connected standby has all of the WAL. */
  boolean isSentToAll() {
    return senders.values().stream().allMatch(Stream::isCaughtUp);
  }

  /**
   * Refuses new replication connections, and ends all WAL senders but that of {@code except}. If
   * {@code except} is this node itself, all WAL senders keep running.
   */
  void closeToSenders(NodeId except) {
    stopping = true;
    List.copyOf(senders.values()).stream()
        .filter(stream -> !stream.standby().equals(except) && !except.equals(server.node()))
        .forEach(Stream::dropSender);
  }

  /**
   * Removes all WAL written so far, and disconnects the standbys that still need it, as if their
   * replication slots were lost.
   */
  void dropOldWal() {
    directory.oldest = wal().flushedEnd().lsn();
    List.copyOf(senders.values()).stream()
        .filter(stream -> !stream.confirmed().isAtLeast(directory.oldest))
        .forEach(Stream::dropSender);
  }

  Optional<Stream> receiver() {
    return receiver;
  }

  Optional<Stream> sender(NodeId standby) {
    return Optional.ofNullable(senders.get(standby));
  }

  List<PostgresView.WalSender> walSenders() {
    List<PostgresView.WalSender> all = new ArrayList<>();
    senders.values().forEach(stream -> all.add(stream.sender()));
    server.home().relay().sender().ifPresent(all::add);
    return List.copyOf(all);
  }

  void pump() {
    senders.values().forEach(Stream::pump);
    server.home().relay().pump();
  }

  private Wal wal() {
    return directory.wal;
  }
}
