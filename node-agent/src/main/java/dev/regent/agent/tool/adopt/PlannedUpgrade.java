package dev.regent.agent.tool.adopt;

import dev.regent.agent.daemon.startup.InstalledServers;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.Versions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The major upgrade of PostgreSQL that is to follow once Regent has taken over an existing server.
 *
 * @param to the new major version
 * @param binaries the directory of the new binaries, if the operator has named one
 */
public record PlannedUpgrade(int to, Optional<Path> binaries) {
  /** Returns the command that carries the upgrade out. */
  public String command() {
    return "regent upgrade-postgres --to "
        + to
        + binaries.map(path -> " --bin-directory " + path).orElse("");
  }

  /** Returns findings on whether a server of this major version can be upgraded as planned. */
  List<Finding> findings(int major, PostgresSettings settings) {
    if (to <= major) {
      return List.of(
          Finding.obstacle("PostgreSQL %d is not newer than %d".formatted(to, major))
              .endedBy("omit --upgrade-to, or name a newer version"));
    }
    if (settings.container().isPresent()) {
      return List.of(
          Finding.obstacle("PostgreSQL in a container cannot be upgraded in place")
              .endedBy("upgrade it with a dump and a restore"));
    }
    // The postgres-tls values "require" and "verify-full" need channel binding, which the libpq of
    // version 12 does not have.
    if (major < Versions.OLDEST
        && settings.security().filter(it -> it.tls().isRequired()).isPresent()) {
      return List.of(
          Finding.obstacle("PostgreSQL %d cannot replicate with this postgres-tls".formatted(major))
              .endedBy("set postgres-tls = offer until the upgrade is complete"));
    }
    return List.of(
        binaries
            .or(() -> InstalledServers.LOCAL.of(to))
            .filter(directory -> settings.files().isRegularFile(directory.resolve("pg_upgrade")))
            .map(directory ->
                Finding.found("pg_upgrade for PostgreSQL %d in %s".formatted(to, directory)))
            .orElseGet(() ->
                Finding.obstacle("the binaries of PostgreSQL %d were not found".formatted(to))
                    .endedBy("install them, or name their directory with --bin-directory")));
  }
}
