package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.guard.Guard;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Starts a server in recovery (H1), and disconnects it from every primary (S2). It does not use
 * {@code gs_ctl start}, because a server that is started in that way would outlive the guard.
 */
record GaussRecovery(GaussServer server, GaussConfig config, Guard guard) {
  static final String TERM_FILE = "term_file";
  private static final Duration START_STEP = Duration.ofMillis(100);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  void startAlone() throws JobFailed, IOException {
    if (!server.directory().isIntact()) {
      throw JobFailed.retry(
          ProblemCode.NOT_INTACT, "the copy in " + server.data() + " has not streamed yet");
    }
    start(_ -> false);
    exhaust();
  }

  /**
   * Starts the server, closed to clients, unless it is running. Returns once it answers and is in
   * recovery.
   */
  void start(Predicate<NodeId> sources) throws JobFailed, IOException {
    server.directory().requireOurs();
    if (!server.runs()) {
      launch(sources);
    }
    if (!server.waits().until(this::answers, START_STEP, PATIENCE)) {
      throw JobFailed.retry(
          ProblemCode.START_TIMEOUT,
          "openGauss does not answer yet; gs_ctl query reports " + server.query());
    }
    requireRecovery();
  }

  private void launch(Predicate<NodeId> sources) throws JobFailed, IOException {
    if (!server.processes().left().isEmpty()) {
      throw JobFailed.retry(
          ProblemCode.PROCESSES_LEFT,
          "processes of the old server are still running: " + server.processes().left());
    }
    // The previous run may have left these files, and a starting server would obey them.
    for (String order :
        List.of("switchover", "primary", "disable_conn_file", TERM_FILE, "postmaster.pid")) {
      server.files().deleteUnsynced(server.data().resolve(order));
    }
    server.keepInRecovery(server.data());
    config.write(server.data(), sources, SyncRule.BLOCK);
    config.writeRules(false);
    Path log = server.settings().logFile();
    server.files().keepFromOthers(log);
    List<String> environment =
        server.helpers().environment().entrySet().stream().map(Map.Entry::toString).toList();
    require(
        guard.start(
            new Guard.PostgresStart(
                command(), environment, server.data().toString(), log.toString())),
        "start");
  }

  private List<String> command() throws IOException {
    List<String> command = new ArrayList<>(server.helpers().asServer());
    command.addAll(server.command("gaussdb", "-D", server.data().toString(), "-M", "standby"));
    Stream.of(
            "port=" + server.settings().endpoint().port(),
            "hba_file=" + server.layout().hba(),
            "hot_standby=on",
            "restart_after_crash=off",
            // Otherwise openGauss replaces this server's postgresql.conf with the primary's
            // (firstSynchStandbyFile in its source).
            "sync_config_strategy=none_node")
        .forEach(setting -> command.addAll(List.of("-c", setting)));
    return command;
  }

  /**
   * Returns whether the server answers, and fails if it has exited. Its processes are recognized by
   * their working directory, which a starting server briefly changes to locate its binary. The
   * search for them is therefore repeated before the server is taken to have exited.
   */
  private boolean answers() throws JobFailed, IOException {
    if (!server
        .waits()
        .until(() -> !server.processes().left().isEmpty(), START_STEP, Duration.ofSeconds(1))) {
      throw JobFailed.retry(
          ProblemCode.DIED_AT_START,
          "openGauss did not start: "
              + server.files().readTail(server.settings().logFile(), 1500).strip());
    }
    return GaussStatus.askIfUp(config.sql()).isPresent();
  }

  void cut(Revision revision) throws JobFailed, IOException {
    if (server.runs()) {
      exhaust();
    }
    server.directory().markCut(revision);
  }

  /**
   * Returns once the server receives no more WAL and has replayed all the WAL that it has.
   *
   * <p>The WAL receiver is stopped by changing the {@code replconninfo} settings, which is durable.
   * openGauss's SQL function {@code disable_conn}, which forbids new connections to a primary,
   * neither stops a running receiver nor is durable. It is called because openGauss refuses it
   * until replay has ended, so its success proves that replay is complete.
   */
  void exhaust() throws JobFailed, IOException {
    requireRecovery();
    config.apply(_ -> false, SyncRule.BLOCK);
    Waits.Progress replayed = () -> GaussStatus.ask(config.sql()).replayed().lsn().value();
    if (!server
        .waits()
        .whileAdvancing(this::isExhausted, replayed, new Waits.Pace(GaussServer.STEP, PATIENCE))) {
      throw JobFailed.retry(
          ProblemCode.REPLAY_STANDS_STILL,
          "replay is incomplete, and has made no progress for " + DurationFormat.of(PATIENCE));
    }
  }

  private boolean isExhausted() throws JobFailed, IOException {
    GaussStatus look = GaussStatus.ask(config.sql());
    if (look.exhausted() && !look.prohibited()) {
      try {
        config.sql().select("* FROM disable_conn('prohibit_connection', '', 0)");
      } catch (JobFailed refused) {
        if (!String.valueOf(refused.getMessage()).contains("not redo all xlog")) {
          throw refused;
        }
      }
      look = GaussStatus.ask(config.sql());
    }
    return look.exhausted() && look.prohibited();
  }

  private void requireRecovery() throws JobFailed, IOException {
    if (!GaussStatus.ask(config.sql()).inRecovery()) {
      throw JobFailed.stop(
          ProblemCode.NOT_IN_RECOVERY,
          server.settings().node() + " is writable, so it must be stopped first");
    }
  }

  void kill() throws JobFailed {
    require(guard.kill(true), "kill");
  }

  static void require(Guard.Answer answer, String what) throws JobFailed {
    if (answer instanceof Guard.Answer.Refused(String reason)) {
      throw JobFailed.retry(
          ProblemCode.GUARD_REFUSED, "the guard refused to " + what + ": " + reason);
    }
  }
}
