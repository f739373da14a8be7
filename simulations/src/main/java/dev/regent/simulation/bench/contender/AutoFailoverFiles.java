package dev.regent.simulation.bench.contender;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The configuration of pg_auto_failover: {@code pg_autoctl create}, plus a few settings. */
final class AutoFailoverFiles {
  static final String AUTOCTL = "/usr/bin/pg_autoctl";

  private AutoFailoverFiles() {}

  /**
   * The location of a new server.
   *
   * @param programs the directory of PostgreSQL's binaries
   */
  record Seat(Path data, String address, Path programs) {}

  /** Returns the command that creates the monitor. */
  static List<String> createMonitor(Seat seat) {
    return create("monitor", seat, List.of());
  }

  /**
   * Returns the command that creates a data node. The first node becomes the primary.
   *
   * @param name the node's name
   * @param monitor the monitor's address
   */
  static List<String> createNode(String name, Seat seat, String monitor, Replicated mode) {
    List<String> more =
        List.of(
            "--name",
            name,
            "--monitor",
            "postgres://autoctl_node@%s:%d/pg_auto_failover?sslmode=prefer"
                .formatted(monitor, Hosts.POSTGRES),
            "--replication-quorum",
            Boolean.toString(mode == Replicated.SYNC));
    return create("postgres", seat, more);
  }

  private static List<String> create(String what, Seat seat, List<String> more) {
    return Stream.of(
            List.of(AUTOCTL, "create", what, "--pgdata", seat.data().toString()),
            List.of("--pgport", Integer.toString(Hosts.POSTGRES), "--hostname", seat.address()),
            List.of("--auth", "trust", "--no-ssl"),
            List.of("--pgctl", seat.programs().resolve("pg_ctl").toString()),
            more)
        .flatMap(List::stream)
        .toList();
  }

  static List<String> run(Path data) {
    return List.of(AUTOCTL, "run", "--pgdata", data.toString());
  }

  /**
   * Returns the command that sets the network partition timeout of pg_auto_failover's keeper. The
   * timeout must be consistent with the monitor's timeouts, or the old primary might be demoted
   * only after the standby is promoted.
   */
  static List<String> setPartitionTimeout(Path data, int seconds) {
    return List.of(
        AUTOCTL,
        "config",
        "set",
        "--pgdata",
        data.toString(),
        "timeout.network_partition_timeout",
        Integer.toString(seconds));
  }

  /** Returns the lines for the monitor's postgresql.conf, or none for its defaults. */
  static String monitorSettings(Level level) {
    return switch (level) {
      case DEFAULT -> "";
      case FAST, LAN -> lines(fastest());
    };
  }

  /** Returns the shortest timeouts, in milliseconds, with which every failover still succeeded. */
  static SortedMap<String, String> fastest() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put("pgautofailover.health_check_period", "1000");
    settings.put("pgautofailover.health_check_timeout", "1000");
    settings.put("pgautofailover.health_check_retry_delay", "500");
    settings.put("pgautofailover.node_considered_unhealthy_timeout", "5000");
    settings.put("pgautofailover.primary_demote_timeout", "5000");
    return settings;
  }

  /** Formats settings for postgresql.conf. */
  static String lines(SortedMap<String, String> settings) {
    return settings.entrySet().stream()
        .map(setting -> "%s = %s%n".formatted(setting.getKey(), setting.getValue()))
        .collect(Collectors.joining("", System.lineSeparator(), ""));
  }

  /** Returns a pg_hba.conf line that admits clients. pg_auto_failover adds its own users' lines. */
  static String admission(String network) {
    return "host all app,postgres %s scram-sha-256%n".formatted(network);
  }
}
