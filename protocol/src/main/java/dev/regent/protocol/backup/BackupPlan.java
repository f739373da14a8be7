package dev.regent.protocol.backup;

/**
 * Where backups go, and when they are taken.
 *
 * @param id names the file in which each data node keeps the repository's address and secrets
 * @param place for display only; a data node uses the address in its own file
 * @param stanza pgBackRest's name for this database cluster in the repository
 */
public record BackupPlan(String id, String place, String stanza, BackupSchedule schedule) {
  /** Returns whether both plans use the same repository and stanza. Their secrets may differ. */
  public boolean hasRepositoryOf(BackupPlan other) {
    return place.equals(other.place) && stanza.equals(other.stanza);
  }
}
