package dev.regent.protocol.report;

/**
 * The release of a node's PostgreSQL.
 *
 * @param version {@code server_version_num}, such as 170002
 */
public record ServerBuild(int version) {}
