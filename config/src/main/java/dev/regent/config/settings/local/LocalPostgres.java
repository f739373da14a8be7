package dev.regent.config.settings.local;

import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Invariants;
import java.util.List;
import java.util.Optional;

/**
 * One PostgreSQL server of this node.
 *
 * @param dataDirectory PGDATA; made by Regent, or already of this database
 * @param binDirectory where postgres and initdb are; empty: the newest that Regent finds
 * @param osUser the user that PostgreSQL runs as when the daemon is root
 * @param extra settings of PostgreSQL beside those that Regent sets
 * @param listenAddresses listen_addresses; includes the VIP when there is one
 * @param pgbouncers whose clients wait for the next primary in a switchover
 * @param copyProgram puts a base backup into the directory that it is given
 * @param defaultSharedBuffers applies unless the cluster or this node sets shared_buffers
 */
public record LocalPostgres(
    DatabaseName database,
    String dataDirectory,
    Optional<String> binDirectory,
    String osUser,
    List<Setting> extra,
    String listenAddresses,
    List<PgBouncer> pgbouncers,
    Optional<String> copyProgram,
    EngineKind engine,
    Optional<ContainerSettings> container,
    Optional<String> defaultSharedBuffers) {
  public LocalPostgres {
    extra = List.copyOf(extra);
    pgbouncers = List.copyOf(pgbouncers);
    Invariants.require(
        ValueFormats.isUser(osUser), "user is " + ValueFormats.USER_ALLOWED + ", got: " + osUser);
  }

  /** The same server with its data elsewhere. */
  public LocalPostgres at(String directory) {
    return new LocalPostgres(
        database,
        directory,
        binDirectory,
        osUser,
        extra,
        listenAddresses,
        pgbouncers,
        copyProgram,
        engine,
        container,
        defaultSharedBuffers);
  }

  /** One setting of PostgreSQL, in the words of postgresql.conf without quotes. */
  public record Setting(String name, String value) {}
}
