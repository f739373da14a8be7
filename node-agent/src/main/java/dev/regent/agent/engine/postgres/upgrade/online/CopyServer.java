package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.recovery.RecoveryMinimums;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.side.Isolation;
import dev.regent.agent.engine.postgres.side.SideServer;
import dev.regent.agent.engine.postgres.sql.Roles;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The second PostgreSQL server that a data node runs during an online upgrade, called the copy. It
 * runs the major version that clients are not using. It admits no client, archives nothing, and
 * runs no background worker of an extension (U6). The server is stopped automatically when the Java
 * thread that started it ends.
 *
 * @param server the copy's own files, sessions and binaries
 */
public record CopyServer(CopyDirectory directory, ServerContext server) {
  /** A copy listens on its node's port plus this number. */
  public static final int PORT_OFFSET = 20_000;

  private static final Duration STOP_LIMIT = Duration.ofSeconds(5);
  private static final int FIRST_WITH_ORIGIN_LIMIT = 18;

  static CopyServer of(ServerContext live, OnlinePlan own, int major) throws IOException {
    CopyDirectory directory = new CopyDirectory(live, major);
    Path run = live.layout().run().resolve("copy");
    ServerContext server =
        live.beside(
            live.settings().ofVersion(own.binaries(major), directory.path(), run, PORT_OFFSET));
    server.sessions().prefer(live.sessions().maintenanceDatabase());
    return new CopyServer(directory, server);
  }

  ServerContext live() {
    return directory.live();
  }

  /** Returns the address of the copy on another data node. */
  Endpoint endpointOn(NodeId node) throws JobFailed {
    return server.peers().now().stream()
        .filter(peer -> peer.node().equals(node))
        .map(peer -> PostgresSettings.shifted(peer.endpoint(), PORT_OFFSET))
        .findFirst()
        .orElseThrow(() -> OnlineUpgrade.notNow("the address of %s is not known".formatted(node)));
  }

  /** Returns the command with which an operator connects to this copy. */
  String psqlCommand() {
    return "psql -h %s -p %d".formatted(server.layout().run(), server.settings().endpoint().port());
  }

  boolean isRunning() {
    return server.processes().postmaster().isPresent();
  }

  /**
   * Starts the server, and waits until it accepts connections. It runs as a standby of {@code
   * upstream} if that is present, and is writable otherwise.
   */
  void start(Optional<Job.Upstream> upstream) throws JobFailed, IOException {
    Layout layout = server.layout();
    server
        .config()
        .writeForStart(directory.major(), server.config().following(upstream).withSync(""));
    // Trust is safe for local connections, because only PostgreSQL's user can reach the socket.
    server.files().write(layout.hba(), "local all all trust\n" + server.config().access().text());
    Map<String, String> settings = settings();
    SideServer process = new SideServer(server);
    if (upstream.isEmpty()) {
      server.files().delete(layout.standbySignal());
    }
    try {
      process.start(Isolation.ONLINE_COPY, settings);
      if (!process.awaitReady()) {
        throw OnlineUpgrade.notNow(
            "the copy does not start: %s (%s)".formatted(process.lastErrors(), process.log()));
      }
    } finally {
      DataDirectory.of(server).keepStandbySignal();
    }
    if (upstream.isEmpty()) {
      // Regent's passwords may have been changed since the copy was made. The grants must not
      // fire a user's event trigger, which could write rows that the live server does not have.
      List<Sql> statements = new ArrayList<>(new Roles(server.settings().secrets()).ensured());
      statements.addFirst(Sql.of("SET session_replication_role = replica"));
      process.sql(RolePasswords.SUPERUSER_ROLE).run(statements);
    }
  }

  private Map<String, String> settings() throws JobFailed, IOException {
    Map<String, String> settings = new TreeMap<>(new RecoveryMinimums(server).raised());
    settings.put("max_logical_replication_workers", server.startValue("max_worker_processes"));
    if (directory.major() >= FIRST_WITH_ORIGIN_LIMIT) {
      settings.put("max_active_replication_origins", server.startValue("max_replication_slots"));
    }
    settings.put("cluster_name", server.settings().node() + "-copy");
    return settings;
  }

  /** Stops the server, cleanly if that is quick. */
  void stop() throws JobFailed, IOException {
    if (!FastShutdown.stop(server, STOP_LIMIT)) {
      directory.kill();
    }
  }

  /**
   * Drops Regent's inactive replication slots on the copy, except those in {@code wanted}. A copy
   * that was the live server earlier in the upgrade still has the slots that it needed only in that
   * role.
   */
  void dropSlotsBut(List<String> wanted) throws JobFailed {
    try (SqlSession session = new Databases(server).open()) {
      session.run(
          "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
              + " WHERE NOT active AND slot_name ~ '^regent' AND slot_name <> ALL (?)",
          Sql.array(wanted));
    }
  }
}
