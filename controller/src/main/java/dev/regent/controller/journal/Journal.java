package dev.regent.controller.journal;

import com.typesafe.config.Config;
import dev.regent.config.settings.local.JournalSettings;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;

/**
 * A node's open journal. Opening it has checked that it is usable and has this release's tables. A
 * SQLite journal is locked for this process, whereas several nodes may share a PostgreSQL server.
 *
 * <p>If the Akka actor system that writes to the journal terminates, the daemon starts a new one.
 * The journal stays open meanwhile, and the new actor system uses it.
 *
 * <p>{@link #open} throws {@link JournalRefused} for an unusable journal. If a later write fails,
 * the voter cannot persist its events, and {@link #diagnosis} helps to explain why.
 */
public sealed interface Journal extends AutoCloseable permits SqliteJournal, PostgresqlJournal {

  /** Opens the configured journal, creating it if it is missing. */
  static Journal open(JournalSettings settings) {
    return switch (settings) {
      case JournalSettings.Sqlite(var file) -> SqliteJournal.open(file);
      case JournalSettings.Postgresql postgresql -> PostgresqlJournal.open(postgresql);
    };
  }

  /** Returns the configuration of Akka's persistence plugins. */
  Config akkaConfig();

  /** Returns a source of connections for reading, separate from the one that writes. */
  ConnectionSource reading();

  /**
   * Returns a source of connections whose commits are durable, for use while no actor system
   * writes.
   */
  ConnectionSource writing();

  /** Describes the journal and its condition, for the log line about a failed write. */
  String diagnosis();

  @Override
  void close();

  /** The name under which a voter's events are stored. */
  static String persistenceId(DatabaseName database, NodeId voter) {
    return "ledger|" + voter + "|" + database;
  }
}
