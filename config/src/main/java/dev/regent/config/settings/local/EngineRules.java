package dev.regent.config.settings.local;

import dev.regent.config.settings.check.Keys;
import dev.regent.config.settings.check.ValueFormats;
import dev.regent.config.settings.check.Violation;
import java.util.ArrayList;
import java.util.List;

/** Checks the settings that a container requires, and those that an engine does not support. */
final class EngineRules {
  private EngineRules() {}

  static List<Violation> violations(LocalPostgres server) {
    List<Violation> found = new ArrayList<>();
    if (server.container().isPresent()) {
      if (server.binDirectory().isEmpty()) {
        found.add(
            at(
                server,
                "container",
                "no bin-directory",
                "bin-directory with the path inside the container"));
      }
      if (!ValueFormats.isUserNumber(server.osUser())) {
        found.add(
            at(
                server,
                "container",
                "os-user is a name, which may mean another user inside a container",
                "os-user = the numeric id of the data directory's owner, such as 999"));
      }
    }
    if (server.engine() == EngineKind.OPENGAUSS) {
      if (server.binDirectory().isEmpty()) {
        found.add(at(server, "engine", "no bin-directory", "bin-directory = GAUSSHOME/bin"));
      }
      if (hasKeysOfPostgres(server)) {
        found.add(
            at(
                server,
                "engine",
                "these keys are not supported with openGauss",
                "none of container, copy-program, default-shared-buffers, pgbouncer and settings,"
                    + " nor copy-compression or copy-max-rate"));
      }
    }
    return found;
  }

  private static boolean hasKeysOfPostgres(LocalPostgres server) {
    return server.container().isPresent()
        || server.copyProgram().isPresent()
        || !server.copyTransfer().equals(CopyTransfer.PLAIN)
        || !server.pgbouncers().isEmpty()
        || server.defaultSharedBuffers().isPresent()
        || !server.extra().isEmpty();
  }

  private static Violation at(LocalPostgres server, String key, String wrong, String expected) {
    return new Violation(List.of(Keys.postgres(server.database(), key)), wrong, expected);
  }
}
