package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.guard.core.GuardEffect;
import dev.regent.agent.guard.core.GuardInput;
import dev.regent.agent.guard.core.Launch;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.OpenFile;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.Priority;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Starts PostgreSQL in recovery as a child of the guard (H1), and reaps it.
 *
 * <p>It must run on one thread that never ends, because a child receives its parent-death signal as
 * soon as the thread that forked it exits (prctl(2)). That thread also waits for the child, so the
 * next start cannot begin until the child has been reaped.
 */
final class ChildStarter {
  private static final Path SETPRIV = Path.of("/usr/bin/setpriv");

  private final Account account;
  private final PostgresFiles files;
  private final Path data;
  private final ServerKind kind;
  private final GuardLoop loop;
  private final GuardLog log;
  private volatile byte[] controlAtStart = new byte[0];

  ChildStarter(GuardSettings settings, GuardLoop loop, GuardLog log) {
    this.account = settings.account();
    this.files = settings.postgresFiles();
    this.data = settings.dataDirectory();
    this.kind = settings.kind();
    this.loop = loop;
    this.log = log;
  }

  /** Returns the content of the control file from just before the last start. */
  byte[] controlAtStart() {
    return controlAtStart;
  }

  void startAndReap(GuardEffect.StartPostgres effect) {
    Optional<String> objection = objection(effect.launch());
    if (objection.isPresent()) {
      loop.post(new GuardInput.StartFailed(effect.asker(), objection.get()));
      return;
    }
    controlAtStart = new RecoveryMark(files, data, kind).read().orElse(new byte[0]);
    try {
      // A leftover promote file is deleted, because openGauss would take it as a request to
      // promote.
      files.deleteUnsynced(data.resolve(kind.promoteFile()));
      Process child = fork(effect.launch());
      log.say("postgres started pid=" + child.pid());
      loop.post(new GuardInput.PostgresStarted(effect.asker(), child.pid()));
      reap(child);
    } catch (IOException problem) {
      loop.post(
          new GuardInput.StartFailed(
              effect.asker(), "cannot start the server: " + Failure.describe(problem)));
    }
  }

  private Optional<String> objection(Launch launch) {
    if (!Path.of(launch.dataDirectory()).toAbsolutePath().normalize().equals(data)) {
      return Optional.of("this guard protects " + data + ", not " + launch.dataDirectory());
    }
    if (!files.exists(data.resolve(kind.recoveryFile()))) {
      return Optional.of(
          "no " + kind.recoveryFile() + " in " + data + ": it would start writable (H1)");
    }
    List<Long> alive = account.processesIn(data).stream().map(ProcessStat::pid).toList();
    return alive.isEmpty()
        ? Optional.empty()
        : Optional.of("processes " + alive + " are still at work in " + data + ": kill them first");
  }

  // The child starts with the data directory as its working directory. The guard finds the server's
  // processes by their working directory, and so finds the child from its first moment.
  private Process fork(Launch launch) throws IOException {
    Path logFile = Path.of(launch.logFile());
    ProcessBuilder builder =
        Priority.ordinary(dyingWithUs(launch.command()))
            .directory(data.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.clear();
    environment.put("PATH", "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin");
    for (String variable : launch.environment()) {
      int equals = variable.indexOf('=');
      if (equals > 0) {
        environment.put(variable.substring(0, equals), variable.substring(equals + 1));
      }
    }
    try (OpenFile output = new PostgresFiles(() -> account, logFile).openForOutput(logFile)) {
      Process child = builder.redirectOutput(output.asOutput()).start();
      makeKillable(child.pid());
      return child;
    }
  }

  // Adds a parent-death signal to the command unless it has one. PostgreSQL must not outlive its
  // guard, even if the daemon did not request that (trace T25).
  private List<String> dyingWithUs(List<String> command) {
    boolean asked = command.stream().anyMatch(word -> word.startsWith("--pdeathsig"));
    if (asked) {
      return command;
    }
    if (!files.isRegularFile(SETPRIV)) {
      log.say(SETPRIV + " is missing, so postgres will keep running if the guard is killed");
      return command;
    }
    List<String> words = new ArrayList<>(List.of(SETPRIV.toString(), "--pdeathsig", "QUIT", "--"));
    words.addAll(command);
    return words;
  }

  // Resets the server's oom_score_adj, so that it does not inherit the guard's protection from the
  // out-of-memory killer.
  private void makeKillable(long pid) {
    try {
      Processes.exposeToOomKiller(pid);
    } catch (IOException problem) {
      log.say("cannot reset oom_score_adj of postgres: " + Failure.describe(problem));
    }
  }

  private void reap(Process child) {
    while (true) {
      try {
        int status = child.waitFor();
        log.say("postgres exited pid=" + child.pid() + " status=" + status);
        loop.post(new GuardInput.PostgresExited(child.pid()));
        return;
      } catch (InterruptedException never) {
        log.say("interrupted while waiting for postgres");
      }
    }
  }
}
