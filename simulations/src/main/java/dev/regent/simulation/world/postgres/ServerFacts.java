package dev.regent.simulation.world.postgres;

import dev.regent.protocol.SyncRule;
import dev.regent.protocol.WalPosition;
import java.util.BitSet;
import java.util.List;

/**
 * What the invariant checks and the test scripts can find out about a server, without changing it.
 */
public final class ServerFacts {
  private final Postgres postgres;

  ServerFacts(Postgres postgres) {
    this.postgres = postgres;
  }

  /** Returns whether the running server was promoted by hand at or after {@code since}. */
  public boolean isPromotedByHand(long since) {
    return postgres
        .server()
        .or(() -> postgres.orphan().map(Orphan::server))
        .flatMap(SimPostmaster::promotedByHandAt)
        .filter(at -> at >= since)
        .isPresent();
  }

  /**
   * Returns whether the server or an orphaned backend woke up from a freeze at or after the given
   * time. Its guard may wake up a moment later.
   */
  public boolean isJustWoken(long shortlyBefore) {
    return postgres.life().filter(life -> life.isWokenSince(shortlyBefore)).isPresent()
        || postgres.orphanLife().filter(life -> life.isWokenSince(shortlyBefore)).isPresent();
  }

  public BitSet rowsHere() {
    return postgres.directory().map(found -> found.wal.rows()).orElseGet(BitSet::new);
  }

  /** Returns whether this standby streams from that primary and is on its timeline. */
  public boolean isFollowing(Postgres primary) {
    return isStreamingFrom(primary) && postgres.timeline().equals(primary.timeline());
  }

  /** Returns whether this standby streams from that server, which may be on a later timeline. */
  public boolean isStreamingFrom(Postgres source) {
    return postgres
        .server()
        .flatMap(found -> found.replication().receiver())
        .filter(stream -> stream.source().equals(source.node()))
        .isPresent();
  }

  /**
   * Returns the values of {@code synchronous_standby_names} under which commits are released now.
   * During a reload, both the old and the new value apply.
   */
  public List<SyncRule> rulesInForce() {
    return postgres.server().map(found -> found.commits().inForce()).orElse(List.of());
  }

  /** Returns those of the given rows that are not flushed here. */
  public BitSet unflushed(BitSet rows) {
    BitSet missing = (BitSet) rows.clone();
    postgres
        .directory()
        .or(postgres.upgrade()::incoming)
        .ifPresent(found -> missing.andNot(found.wal.flushedRows()));
    return missing;
  }

  /** Returns whether a WAL receiver runs here, or would run after a restart. */
  public boolean isReceiving() {
    return postgres.server().flatMap(found -> found.replication().receiver()).isPresent()
        || postgres.directory().flatMap(found -> found.upstream).isPresent();
  }

  /** Returns the end of the last flushed record. */
  public WalPosition flushed() {
    return postgres.directory().map(found -> found.wal.flushedEnd()).orElse(WalPosition.NONE);
  }

  /** Returns whether there is a data directory that is not being rewound or replaced. */
  public boolean isIntact() {
    return postgres.directory().filter(own -> own.intact).isPresent();
  }

  /** Returns the end of the commit record of a row that this server has. */
  public WalPosition positionOf(int row) {
    return postgres.directory().orElseThrow().wal.positionOf(row);
  }

  /**
   * Returns whether the data directory has WAL from a promotion by hand that Regent has not taken
   * over.
   */
  public boolean hasWalByHand() {
    return postgres.directory().flatMap(own -> own.byHandFrom).isPresent();
  }
}
