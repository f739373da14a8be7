package dev.regent.protocol;

/**
 * The version numbers of the formats in which ledger records are written (M17). Each constant names
 * a feature, and its value is the first format that supports that feature.
 *
 * <p>An older release ignores fields that it does not know, which is harmless if they are only
 * displayed. Anything that a decision depends on gets a new number here. It is written only after
 * every voter has said that it can read that format, and a release that cannot read it refuses it.
 */
public final class Format {
  /** The format that every release reads. */
  public static final int FIRST = 1;

  /** Changes of the replication mode (M12). */
  public static final int MODE_ORDERS = 2;

  /** Changes of the members and the voters (M1, M8). */
  public static final int MEMBERS = 3;

  /**
   * The operator's restrictions on a node ({@link NodeTags}), one-time operations on its server
   * ({@link NodeTask}), and PostgreSQL's settings for all nodes (M14).
   */
  public static final int SETTINGS = 4;

  /** Cascading and delayed standbys, on which no commit may depend (S1, S2). */
  public static final int CASCADES = 5;

  /** Scheduled commands, results of hooks, signed settings, and a second site. */
  public static final int SCHEDULE = 6;

  /**
   * Settings and pg_hba.conf rules of more than 8,192 characters. A ledger entry may refer to such
   * settings by their revision instead of repeating them (M18).
   */
  public static final int LARGE_SETTINGS = 7;

  /** Backups and restores. */
  public static final int BACKUPS = 8;

  /** A timing profile that is stored in the ledger (V8). */
  public static final int PROFILES = BACKUPS;

  /** Format 9. Each feature that uses it has its own constant with this value. */
  public static final int NINTH = 9;

  /** The managed pooler. */
  public static final int POOLER = NINTH;

  /** Upgrades of PostgreSQL's major version. */
  public static final int UPGRADES = 10;

  /** Online upgrades of PostgreSQL's major version. */
  public static final int ONLINE_UPGRADES = 11;

  /** The timing profile {@code lan}. */
  public static final int LAN_PROFILE = 12;

  /**
   * A restore that puts tablespaces into other directories, and the undoing of a major upgrade's
   * switch to the new version. Older releases can read these entries but would not carry them out.
   * This number is therefore used only to refuse the two commands while a node is known to run such
   * a release, and no journal is written in this format.
   */
  public static final int VOLUMES = 13;

  /** Webhooks, and the record of the notifications that were sent to them. */
  public static final int NOTIFICATIONS = 14;

  /** A witness that keeps WAL. */
  public static final int WITNESS_WAL = 15;

  /**
   * Format 16, for the ways in which clients reach the cluster. Each feature that uses it has its
   * own constant with this value.
   */
  public static final int SIXTEENTH = 16;

  /** A virtual address for the pooler. */
  public static final int POOLER_ADDRESS = SIXTEENTH;

  /** Format 17. Each feature that uses it has its own constant with this value. */
  public static final int SEVENTEENTH = 17;

  /** Operators' commands that carry a data node's signature. */
  public static final int SIGNED_ORDERS = SEVENTEENTH;

  /** A reinitialization in place. */
  public static final int COPY_IN_PLACE = SEVENTEENTH;

  /** Format 18. Each feature that uses it has its own constant with this value. */
  public static final int EIGHTEENTH = 18;

  /** The zones of the nodes (Z1). */
  public static final int ZONES = EIGHTEENTH;

  /** Drained nodes (Z6). */
  public static final int DRAINS = EIGHTEENTH;

  /** The newest format that this release reads. */
  public static final int NEWEST = EIGHTEENTH;

  private Format() {}
}
