package dev.regent.config.settings.local;

import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Invariants;
import java.util.List;
import java.util.Optional;

/**
 * One PostgreSQL server of this node.
 *
 * @param dataDirectory PGDATA, which Regent creates unless it already holds this database
 * @param binDirectory the directory of postgres and initdb; if empty, the newest that Regent finds
 * @param osUser the user that PostgreSQL runs as when the daemon is root
 * @param extra PostgreSQL settings in addition to those that Regent sets
 * @param listenAddresses the value of listen_addresses, which must cover the VIP if there is one
 * @param pgbouncers the PgBouncer instances that hold their clients during a switchover
 * @param copyProgram a program that writes a base backup into the directory that it is given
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
    Optional<String> defaultSharedBuffers,
    CopyTransfer copyTransfer) {
  public LocalPostgres {
    extra = List.copyOf(extra);
    pgbouncers = List.copyOf(pgbouncers);
    Invariants.require(
        ValueFormats.isUser(osUser), "user is " + ValueFormats.USER_ALLOWED + ", got: " + osUser);
  }

  /** Returns the same server with another data directory. */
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
        defaultSharedBuffers,
        copyTransfer);
  }

  /** One PostgreSQL setting, with its value as in postgresql.conf but without quotes. */
  public record Setting(String name, String value) {}
}
