package dev.regent.controller.http.patroni;

/**
 * What a standby is to the writes, in Patroni's words.
 *
 * <p>PostgreSQL always waits for a number of standbys out of a set here. When it waits for all of
 * them, each surely has every acknowledged write, as Patroni's synchronous standby has.
 */
public enum SyncRole {
  /** Every acknowledged write is on its disk. */
  SYNC_STANDBY("sync_standby"),
  /** Every acknowledged write is on the disks of enough of its set, perhaps not on its own. */
  QUORUM_STANDBY("quorum_standby"),
  /** No write waits for it. */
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
