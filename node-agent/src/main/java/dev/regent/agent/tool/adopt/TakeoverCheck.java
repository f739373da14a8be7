package dev.regent.agent.tool.adopt;

import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.PathControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Works out what {@code regent adopt} reports before Regent takes over a running server: the
 * server's state, the planned changes, warnings, and obstacles that prevent the takeover. The only
 * I/O of this class is to inspect paths.
 *
 * @param wanted the server's settings according to the node's configuration
 */
record TakeoverCheck(
    Postmaster server, ServerFacts facts, PostgresSettings wanted, boolean willUpgrade) {
  /**
   * A standby with more replication lag is an obstacle to adopting the server, because the standby
   * could not replace the primary until it has caught up.
   */
  private static final long MOST_LAG_BYTES = 16L << 20;

  List<Finding> findings() {
    return Stream.of(found(), changes(), costs(), certificate(), obstacles())
        .flatMap(List::stream)
        .toList();
  }

  private List<Finding> certificate() {
    Path file = Path.of(facts.setting("ssl_cert_file"));
    Optional<String> own =
        Optional.of(file.toString())
            .filter(
                _ -> facts.setting("ssl").equals("on") && !file.startsWith(wanted.runDirectory()));
    return wanted.security().flatMap(it -> CertificateCheck.of(it.tls(), own)).stream().toList();
  }

  private List<Finding> found() {
    List<Finding> found = new ArrayList<>();
    found.add(
        Finding.found(
            "PostgreSQL %s, a %s on timeline %d, system identifier %s"
                .formatted(
                    facts.setting("server_version"),
                    facts.standby() ? "standby" : "primary",
                    facts.timeline(),
                    facts.systemId())));
    found.add(
        Finding.found(
            "data directory %s, port %d, process %d of user %s%s"
                .formatted(
                    server.data(),
                    server.port(),
                    server.pid(),
                    server.osUser(),
                    server.unit().map(unit -> ", unit " + unit).orElse(""))));
    found.add(Finding.found("settings from %s".formatted(String.join(", ", facts.files()))));
    found.add(Finding.found("pg_hba.conf rules from %s".formatted(facts.setting("hba_file"))));
    list(found, "by ALTER SYSTEM: %s", facts.altered());
    list(found, "replication slots: %s", texts("%s (%s, %s)", facts.slots()));
    list(found, "standbys: %s", texts("%s at %s (%s, %s)", facts.standbys()));
    list(found, "follows %s", texts("%s (%s)", facts.upstream()));
    list(found, "tablespaces: %s", texts("%s in %s", facts.tablespaces()));
    if (!facts.setting("archive_mode").equals("off")) {
      String command = facts.setting("archive_command");
      found.add(
          Finding.found(
              command.isEmpty()
                  ? "archive_mode is on, without an archive_command"
                  : "archives by " + command));
    }
    if (facts.setting("ssl").equals("on")) {
      found.add(Finding.found("TLS with %s".formatted(facts.setting("ssl_cert_file"))));
    }
    return found;
  }

  private static void list(List<Finding> found, String text, List<String> items) {
    if (!items.isEmpty()) {
      found.add(Finding.found(text.formatted(String.join("; ", items))));
    }
  }

  /** Formats the first columns of each row, as many as the format has placeholders. */
  private static List<String> texts(String format, List<List<String>> rows) {
    return rows.stream().map(row -> format.formatted(row.toArray())).toList();
  }

  private List<Finding> changes() {
    List<Finding> changes = new ArrayList<>();
    if (!facts.standby()) {
      changes.add(
          Finding.changes(
              "the roles regent, regent_repl and regent_rewind are created or repaired"));
      changes.add(
          Finding.changes(
              "%s gets a line with which Regent sets the synchronous standbys after resume%s"
                  .formatted(
                      facts.setting("config_file"),
                      facts.setting("synchronous_standby_names").isEmpty()
                          ? ""
                          : ", in place of " + facts.setting("synchronous_standby_names"))));
    }
    changes.add(
        Finding.changes(
            "%s gets rules that admit these roles from the data nodes; your rules are kept"
                .formatted(facts.setting("hba_file"))));
    server
        .unit()
        .ifPresent(unit ->
            changes.add(
                Finding.changes(
                    "%s no longer starts PostgreSQL once Regent manages it".formatted(unit))));
    if (facts.standby()) {
      changes.add(Finding.changes("this standby is restarted after resume; its readers reconnect"));
    }
    return changes;
  }

  private List<Finding> costs() {
    List<Finding> costs = new ArrayList<>();
    boolean rewinds =
        facts.setting("data_checksums").equals("on") || facts.setting("wal_log_hints").equals("on");
    if (!facts.standby() && !rewinds) {
      costs.add(
          Finding.warning(
              "without data checksums and wal_log_hints this server cannot be rewound if it fails"
                  + " before its first restart: it would be reinitialized"));
    }
    String slot = facts.setting("primary_slot_name");
    if (!slot.isEmpty()) {
      costs.add(
          Finding.warning(
                  "this standby gets another slot; its old one, %s, would retain WAL forever"
                      .formatted(slot))
              .endedBy(
                  "once it is redundant, on the primary: SELECT pg_drop_replication_slot('%s')"
                      .formatted(slot)));
    }
    List<String> sockets =
        Stream.of(facts.setting("unix_socket_directories").split(",", -1))
            .map(String::strip)
            .filter(directory -> !directory.isEmpty())
            .filter(directory -> !wantedSockets().contains(directory))
            .toList();
    if (!sockets.isEmpty()) {
      costs.add(
          Finding.warning(
                  ("clients on this machine that use the socket in %s will not find it after the"
                          + " next restart")
                      .formatted(String.join(", ", sockets)))
              .endedBy(
                  "add unix_socket_directories = \"%s\" to settings of regent.node.postgres"
                      .formatted(String.join(",", sockets))));
    }
    return costs;
  }

  private List<String> wantedSockets() {
    return Stream.of(
            wanted.extraSettings().getOrDefault("unix_socket_directories", "").split(",", -1))
        .map(String::strip)
        .toList();
  }

  private List<Finding> obstacles() {
    List<Finding> obstacles = new ArrayList<>();
    addUnsupportedVersion(obstacles);
    addMismatches(obstacles);
    addTooLow(obstacles);
    for (List<String> standby : facts.standbys()) {
      // pg_receivewal, Barman and base backups have no replay position.
      if (!standby.getLast().isEmpty()) {
        addLag(obstacles, "standby " + standby.get(0) + " at " + standby.get(1), standby.getLast());
      }
    }
    for (List<String> upstream : facts.upstream()) {
      addLag(obstacles, "this standby", upstream.getLast());
    }
    if (facts.standby() && facts.upstream().isEmpty()) {
      obstacles.add(
          Finding.obstacle("this standby is not streaming at the moment")
              .endedBy(
                  "see its log, and primary_conninfo; or stop it and let Regent reinitialize it"));
    }
    return obstacles;
  }

  private void addUnsupportedVersion(List<Finding> obstacles) {
    Finding unsupported =
        Finding.obstacle(
            "PostgreSQL %d; Regent manages %d to %d"
                .formatted(facts.major(), Versions.OLDEST, Versions.NEWEST));
    if (facts.major() < Versions.OLDEST_TO_UPGRADE || facts.major() > Versions.NEWEST) {
      obstacles.add(unsupported);
    } else if (facts.major() < Versions.OLDEST && !willUpgrade) {
      obstacles.add(unsupported.endedBy("install a newer version, and add --upgrade-to VERSION"));
    }
  }

  private void addMismatches(List<Finding> obstacles) {
    if (server.port() != wanted.endpoint().port()) {
      obstacles.add(
          Finding.obstacle(
                  "it listens on port %d, and cluster.conf says %d"
                      .formatted(server.port(), wanted.endpoint().port()))
              .endedBy("set port = %d for this data node".formatted(server.port())));
    }
    if (Path.of(facts.setting("config_file")).startsWith(wanted.runDirectory())) {
      obstacles.add(Finding.obstacle("Regent has already started it").endedBy("regent status"));
    }
    if (!server.osUser().equals(wanted.osUser()) && Account.isRoot()) {
      obstacles.add(
          Finding.obstacle(
                  "it runs as %s, and os-user is %s".formatted(server.osUser(), wanted.osUser()))
              .endedBy("set os-user = %s in regent.node.postgres".formatted(server.osUser())));
    }
    addClosedFiles(obstacles);
    if (!isSameProgram()) {
      obstacles.add(
          Finding.obstacle(
                  "it was started from %s, and bin-directory is %s"
                      .formatted(server.programs(), wanted.binDirectory()))
              .endedBy("set bin-directory = %s".formatted(server.programs())));
    }
  }

  private void addClosedFiles(List<Finding> obstacles) {
    for (String setting : List.of("config_file", "hba_file")) {
      Path file = Path.of(facts.setting(setting));
      if (isClosedToPostgres(file)) {
        obstacles.add(
            Finding.obstacle(
                    "Regent adds lines to %s as the user %s, who cannot change it"
                        .formatted(file, wanted.osUser()))
                .endedBy("make that user the file's owner"));
      }
    }
  }

  private boolean isClosedToPostgres(Path file) {
    try {
      return PathControl.of(file).changeableBy(wanted.account()).isEmpty();
    } catch (IOException unknown) {
      // If the file is really missing, the takeover reports that later.
      return false;
    }
  }

  private boolean isSameProgram() {
    try {
      // isSameFile accepts two equal paths without accessing the files, so a path that exists only
      // inside a container passes too.
      return Files.isSameFile(wanted.binDirectory(), server.programs());
    } catch (IOException missing) {
      return false;
    }
  }

  /**
   * Adds obstacles for wal_level, max_wal_senders and max_replication_slots if they are too low.
   * Raising them requires a restart, which the operator must schedule.
   */
  private void addTooLow(List<Finding> obstacles) {
    if (facts.setting("wal_level").equals("minimal")) {
      obstacles.add(raise("wal_level", "minimal", "replica"));
    }
    int nodes = wanted.peers().size() + 1;
    int senders = facts.standbys().size() + nodes + 2;
    if (!facts.standby() && facts.number("max_wal_senders") < senders) {
      obstacles.add(
          raise("max_wal_senders", facts.setting("max_wal_senders"), Integer.toString(senders)));
    }
    int slots = facts.slots().size() + nodes;
    if (!facts.standby() && facts.number("max_replication_slots") < slots) {
      obstacles.add(
          raise(
              "max_replication_slots",
              facts.setting("max_replication_slots"),
              Integer.toString(slots)));
    }
  }

  private static Finding raise(String setting, String is, String least) {
    return Finding.obstacle("%s is %s; Regent needs at least %s".formatted(setting, is, least))
        .endedBy("ALTER SYSTEM SET %s = %s, and a restart when it suits".formatted(setting, least));
  }

  private static void addLag(List<Finding> obstacles, String who, String bytes) {
    if (bytes.isEmpty() || Long.parseLong(bytes) > MOST_LAG_BYTES) {
      obstacles.add(
          Finding.obstacle(
                  "%s lacks %s"
                      .formatted(who, bytes.isEmpty() ? "an unknown part" : bytes + " bytes"))
              .endedBy("wait until it has caught up; see pg_stat_replication on the primary"));
    }
  }
}
