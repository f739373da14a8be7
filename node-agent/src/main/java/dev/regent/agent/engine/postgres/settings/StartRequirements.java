package dev.regent.agent.engine.postgres.settings;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.linux.process.Memory;
import dev.regent.agent.tool.sizing.ServerMemory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds values that pass validation but keep a server from starting, because PostgreSQL checks them
 * only at startup (M14).
 *
 * @param changed the settings whose values change on this node; only these are checked
 */
record StartRequirements(TrialSettings trial, Set<String> changed) {
  private static final long BLOCK_BYTES = 8192;
  private static final int MEGABYTE = 20;
  private static final int USUAL_SEGMENT_MEGABYTES = 16;
  private static final int WITH_RESERVED_CONNECTIONS = 16;
  private static final List<String> TLS_FILES =
      List.of("ssl_cert_file", "ssl_key_file", "ssl_ca_file", "ssl_crl_file", "ssl_dh_params_file");

  /** Returns one sentence for each problem. */
  List<String> problems() throws JobFailed, IOException {
    List<String> problems = new ArrayList<>();
    if (changes("superuser_reserved_connections", "reserved_connections")) {
      connections().ifPresent(problems::add);
    }
    if (changes("shared_buffers", "huge_pages")) {
      memory().ifPresent(problems::add);
    }
    if (changed.stream().anyMatch(name -> name.startsWith("ssl"))
        && trial.value("ssl").equals("on")) {
      for (String setting : TLS_FILES) {
        unreadable(setting).ifPresent(problems::add);
      }
    }
    if (changes("unix_socket_group")) {
      group().ifPresent(problems::add);
    }
    for (String setting : List.of("min_wal_size", "max_wal_size")) {
      if (changes(setting)) {
        walSize(setting).ifPresent(problems::add);
      }
    }
    return problems;
  }

  private boolean changes(String... names) {
    return Stream.of(names).anyMatch(changed::contains);
  }

  private Optional<String> connections() throws JobFailed, IOException {
    long reserved = trial.number("superuser_reserved_connections");
    if (Versions.of(trial.server().layout()) >= WITH_RESERVED_CONNECTIONS) {
      reserved += trial.number("reserved_connections");
    }
    long most = trial.number("max_connections");
    return reserved < most
        ? Optional.empty()
        : Optional.of(
            "%d reserved connections leave none of max_connections = %d".formatted(reserved, most));
  }

  private Optional<String> walSize(String setting) throws JobFailed, IOException {
    long megabytes = trial.number(setting);
    long least = 2 * segmentMegabytes();
    return megabytes >= least
        ? Optional.empty()
        : Optional.of(
            "%s = %dMB is less than two WAL segments; set at least %dMB"
                .formatted(setting, megabytes, least));
  }

  private long segmentMegabytes() {
    try (SqlSession session = trial.server().sessions().beside()) {
      return FlushPosition.segmentBytes(session) >> MEGABYTE;
    } catch (JobFailed down) {
      // The server does not answer. Assume the usual size and do not fail, because the change may
      // be the one that lets this server start again.
      return USUAL_SEGMENT_MEGABYTES;
    }
  }

  private Optional<String> memory() throws JobFailed, IOException {
    long buffers = trial.number("shared_buffers") * BLOCK_BYTES;
    Memory memory = ServerMemory.of(trial.server().settings().container());
    if (changes("shared_buffers") && memory.totalBytes() > 0 && buffers > memory.totalBytes() / 2) {
      return Optional.of(
          ("shared_buffers = %dMB is more than half of the server's %d MB of memory; if that is"
                  + " meant, write it into the node's own file")
              .formatted(buffers >> MEGABYTE, memory.totalBytes() >> MEGABYTE));
    }
    return trial.value("huge_pages").equals("on") && memory.hugePageBytes() <= buffers
        ? Optional.of(
            ("huge_pages = on needs more than %d MB of them, and the kernel has %d"
                    + " MB; raise vm.nr_hugepages, or set huge_pages = try")
                .formatted(buffers >> MEGABYTE, memory.hugePageBytes() >> MEGABYTE))
        : Optional.empty();
  }

  private Optional<String> unreadable(String setting) throws JobFailed, IOException {
    String name = trial.value(setting);
    if (name.isEmpty()) {
      return Optional.empty();
    }
    Path file = trial.server().layout().data().resolve(name);
    try {
      var _ = trial.run(List.of("test", "-r", file.toString()));
      return Optional.empty();
    } catch (JobFailed unreadable) {
      return Optional.of("%s: PostgreSQL's user cannot read %s".formatted(setting, file));
    }
  }

  private Optional<String> group() throws JobFailed, IOException {
    String group = trial.value("unix_socket_group");
    String groups = trial.run(List.of("id", group.matches("\\d+") ? "-G" : "-Gn"));
    return group.isEmpty() || List.of(groups.strip().split(" ", -1)).contains(group)
        ? Optional.empty()
        : Optional.of("unix_socket_group: PostgreSQL's user is not in the group " + group);
  }
}
