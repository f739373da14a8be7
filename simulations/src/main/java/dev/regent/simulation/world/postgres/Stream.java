package dev.regent.simulation.world.postgres;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.PostgresView;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;

/**
 * One replication connection between a WAL sender and a WAL receiver. A cut link or a power loss
 * stalls it. After a stall of {@link #GIVE_UP}, each end gives up independently.
 */
final class Stream {
  private static final long POLL = 100 * Nanos.MILLI;
  private static final long GIVE_UP = 4 * Nanos.SECOND;
  private static final long FROZEN_PEER = 8 * Nanos.SECOND;

  private final Sim sim;
  private final SimPostmaster upstream;
  private final SimPostmaster downstream;
  private boolean senderGone;
  private boolean receiverGone;
  private boolean inFlight;
  private Lsn sent;
  private Lsn confirmed = Lsn.ZERO;
  private Lsn replayed = Lsn.ZERO;
  private long stalledSince = Long.MAX_VALUE;

  Stream(Sim sim, SimPostmaster upstream, SimPostmaster downstream) {
    this.sim = sim;
    this.upstream = upstream;
    this.downstream = downstream;
    this.sent = downstream.wal().flushedEnd().lsn();
  }

  void open() {
    reply();
    pump();
    watch();
  }

  NodeId standby() {
    return downstream.node();
  }

  NodeId source() {
    return upstream.node();
  }

  /** Returns the standby's flush position, as the WAL sender knows it. */
  Lsn confirmed() {
    return confirmed;
  }

  PostgresView.WalSender sender() {
    return new PostgresView.WalSender(standby(), "streaming", confirmed, replayed);
  }

  /** Returns whether the standby has confirmed all of the upstream's WAL. */
  boolean isCaughtUp() {
    return confirmed.isAtLeast(upstream.wal().insertEnd());
  }

  /** Sends the new WAL, one batch at a time. */
  void pump() {
    if (inFlight || senderGone) {
      return;
    }
    Wal.Chunk chunk = upstream.wal().flushedAfter(sent);
    if (sent.isAtLeast(chunk.end().lsn())) {
      return;
    }
    inFlight = true;
    carry(upstream, downstream, () -> arrived(chunk));
    sent = chunk.end().lsn();
  }

  private void arrived(Wal.Chunk chunk) {
    if (receiverGone) {
      return;
    }
    sim.agenda()
        .after(
            sim.briefDelay(200, 2_000),
            downstream.life(),
            () -> downstream.onDisk(() -> flushed(chunk)));
  }

  private void flushed(Wal.Chunk chunk) {
    if (receiverGone) {
      return;
    }
    downstream.received(chunk);
    inFlight = false;
    reply();
    sim.agenda().after(0, upstream.life(), this::pump);
  }

  /** Sends the standby's feedback with its flush and replay positions. */
  void reply() {
    Lsn flush = downstream.wal().byteEnd().lsn();
    Lsn replay = downstream.replayed();
    carry(downstream, upstream, () -> heard(flush, replay));
  }

  private void heard(Lsn flush, Lsn replay) {
    if (!senderGone) {
      confirmed = Lsn.max(confirmed, flush);
      replayed = Lsn.max(replayed, replay);
      upstream.confirmed();
    }
  }

  private void carry(SimPostmaster from, SimPostmaster to, Runnable arrival) {
    if (!sim.network().carries(from.node(), to.node())) {
      if (!senderGone || !receiverGone) {
        sim.agenda().after(POLL, () -> carry(from, to, arrival));
      }
      return;
    }
    sim.agenda().after(sim.network().streamDelay(from.node(), to.node()), to.life(), arrival);
  }

  private void watch() {
    if (isOver()) {
      return;
    }
    boolean stalls = !sim.network().connects(source(), standby());
    stalledSince = stalls ? Math.min(stalledSince, sim.now()) : Long.MAX_VALUE;
    boolean lost = stalls && sim.now() - stalledSince >= GIVE_UP;
    if (lost || isNoMore(downstream, stalls)) {
      upstream.life().run(this::dropSender);
    }
    if (lost || isNoMore(upstream, stalls)) {
      downstream.life().run(this::dropReceiver);
    }
    if (!stalls) {
      noticeHalfOpen();
    }
    sim.agenda().after(POLL, this::watch);
  }

  private boolean isOver() {
    return (senderGone || upstream.life().isEnded())
        && (receiverGone || downstream.life().isEnded());
  }

  /**
   * Returns whether the peer can tell that this end is gone. It can if this end has been frozen for
   * {@link #FROZEN_PEER}, or if its process has ended and the connection works, so that the kernel
   * can report that.
   */
  private boolean isNoMore(SimPostmaster end, boolean stalls) {
    return end.life().isFrozenSince(sim.now() - FROZEN_PEER) || (end.life().isEnded() && !stalls);
  }

  /** Tells one end, once the network works again, that the other has given up. */
  private void noticeHalfOpen() {
    if (senderGone) {
      downstream.life().run(this::dropReceiver);
    }
    if (receiverGone) {
      upstream.life().run(this::dropSender);
    }
  }

  /** Ends the WAL sender. The receiver notices this only if the network works. */
  void dropSender() {
    if (!senderGone) {
      senderGone = true;
      upstream.replication().lost(this);
      hangUp(upstream, downstream, this::dropReceiver);
    }
  }

  void dropReceiver() {
    if (!receiverGone) {
      receiverGone = true;
      downstream.replication().lost(this);
      hangUp(downstream, upstream, this::dropSender);
    }
  }

  private void hangUp(SimPostmaster from, SimPostmaster to, Runnable noticed) {
    if (sim.network().connects(from.node(), to.node())) {
      sim.agenda().after(sim.briefDelay(200, 2_000), to.life(), noticed);
    }
  }
}
