package dev.regent.controller.http.patroni;

/**
 * A standby's part in synchronous replication, in Patroni's terms.
 *
 * <p>Under Regent, PostgreSQL always waits for a number of standbys out of a set. If it waits for
 * all of them, each has every acknowledged write, like Patroni's synchronous standby.
 */
public enum SyncRole {
  /** Every acknowledged write is on this standby's disk. */
  SYNC_STANDBY("sync_standby"),
  /** Every acknowledged write is on enough standbys of its set, but perhaps not on this one. */
  QUORUM_STANDBY("quorum_standby"),
  /** No write waits for this standby. */
  REPLICA("replica");

  private final String word;

  SyncRole(String word) {
    this.word = word;
  }

  static SyncRole of(boolean member, int members, int confirmations) {
    if (!member || confirmations == 0) {
      return REPLICA;
    }
    return confirmations >= members ? SYNC_STANDBY : QUORUM_STANDBY;
  }

  String word() {
    return word;
  }
}
