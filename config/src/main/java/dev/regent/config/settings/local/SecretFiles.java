package dev.regent.config.settings.local;

/**
 * The files with the passwords of Regent's roles. Each contains one password and nothing else.
 *
 * <p>All data nodes need the same passwords, so a daemon never generates a missing file by itself.
 *
 * @param directory the default location of the files
 * @param agentPasswordFile for the role {@code regent}
 * @param replicationPasswordFile for the role {@code regent_repl}
 * @param rewindPasswordFile for the role {@code regent_rewind}
 * @param pgbouncerPasswordFile for {@code regent_pgbouncer}, a role that exists only in PgBouncer
 */
public record SecretFiles(
    String directory,
    String agentPasswordFile,
    String replicationPasswordFile,
    String rewindPasswordFile,
    String pgbouncerPasswordFile) {}
