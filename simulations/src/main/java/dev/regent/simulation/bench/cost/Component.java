package dev.regent.simulation.bench.cost;

import dev.regent.agent.linux.process.ProcessStat;
import java.util.Locale;
import java.util.Optional;

/** The component that a process on a host belongs to. */
public enum Component {
  REGENT_DAEMON,
  REGENT_GUARD,
  PATRONI,
  ETCD,
  HAPROXY,
  KEEPALIVED,
  POSTGRESQL,
  /** Programs that one of the other components has started. */
  HELPER;

  private static final String DAEMON = "dev.regent.agent.cli.Main";
  private static final String GUARD = "dev.regent.agent.guard.process.GuardMain";

  /**
   * Classifies a process.
   *
   * @param command the process's short name in the kernel
   * @param line its command line, with the words separated by spaces
   */
  static Component of(String command, String line) {
    return switch (command) {
      case "patroni" -> PATRONI;
      case "etcd" -> ETCD;
      case "haproxy" -> HAPROXY;
      case "keepalived" -> KEEPALIVED;
      case "postgres" -> POSTGRESQL;
      default -> ofJava(line);
    };
  }

  private static Component ofJava(String line) {
    if (line.contains(GUARD)) {
      return REGENT_GUARD;
    }
    return line.contains(DAEMON + " node ") ? REGENT_DAEMON : HELPER;
  }

  /** Classifies a running process. Returns empty if it does not exist. */
  static Optional<Component> of(long process) {
    return ProcessStat.read(process)
        .flatMap(found ->
            ProcessStat.commandLine(process)
                .map(line -> of(found.command(), line.replace('\0', ' '))));
  }

  /**
   * Returns whether the component counts toward a system's usage. PostgreSQL does not, because all
   * systems have it.
   */
  boolean isControl() {
    return this != POSTGRESQL;
  }

  /** Returns the name in tables and files. */
  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
