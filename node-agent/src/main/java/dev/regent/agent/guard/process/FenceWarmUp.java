package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.Killer;
import dev.regent.agent.linux.process.ProcessStat;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Rehearses fencing once, on a process that is started for that purpose.
 *
 * <p>This loads every class that real fencing needs. Loading them takes longer than the kill
 * itself, and is impossible once an upgrade has replaced their files.
 */
final class FenceWarmUp {
  private static final Duration BOUND = Duration.ofSeconds(1);

  private FenceWarmUp() {}

  static void run(GuardSettings settings, GuardLog log) throws IOException {
    Path nobodyElse = Files.createDirectories(settings.runDirectory().resolve("drill"));
    try {
      Process victim =
          new ProcessBuilder("sleep", "60")
              .directory(nobodyElse.toFile())
              .redirectInput(new File("/dev/null"))
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      settings.account().killAllBut(nobodyElse, victim.pid(), BOUND);
      var _ = ProcessStat.realUid(victim.pid());
      new ServerProbe().at(nobodyElse, settings, new byte[0], 0);
    } catch (IOException noSleep) {
      log.say("cannot start a process to rehearse fencing on: " + Failure.describe(noSleep));
    }
    settings.account().killAll(nobodyElse, Killer.Manner.QUIT_THEN_KILL, BOUND);
  }
}
