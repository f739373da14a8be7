package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.core.GuardEffect;
import dev.regent.agent.guard.core.GuardInput;
import dev.regent.agent.guard.core.KillMode;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.Killer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Performs the actions that the guard has decided on ({@link GuardEffect}) on worker threads, and
 * posts their results to the guard's loop. An immediate kill has a thread of its own, so it waits
 * for no other kind of action, not even for a kill that began with SIGQUIT.
 */
final class GuardEffectRunner {
  private static final Duration KILL_BOUND = Duration.ofSeconds(3);

  private final GuardFiles files;
  private final GuardLoop loop;
  private final GuardLog log;
  private final Worker killsAtOnce = Worker.urgent("kill-at-once");
  private final Worker killsInOrder = new Worker("kill-in-order");
  private final Worker looks = new Worker("scan");
  private final ServerProbe probe = new ServerProbe();
  private final Worker disk = new Worker("disk");
  private final Worker starts = new Worker("postgres");
  private final Promoter promoter;
  private final ChildStarter starter;
  private final VipEffectRunner vip;
  private final Optional<WatchdogEffectRunner> watchdog;

  GuardEffectRunner(GuardFiles files, GuardLoop loop, Machine machine, GuardLog log) {
    this.files = files;
    this.loop = loop;
    this.log = log;
    this.promoter = new Promoter(files.settings(), loop, machine.clock());
    this.starter = new ChildStarter(files.settings(), loop, log);
    this.vip = new VipEffectRunner(files.settings().vip(), loop, machine.clock(), log);
    this.watchdog =
        machine.watchdog().map(device -> new WatchdogEffectRunner(device, loop, machine.clock()));
  }

  void kill(GuardEffect.KillAll effect) {
    log.say(describe(effect));
    Worker worker =
        switch (effect.manner()) {
          case AT_ONCE -> killsAtOnce;
          case QUIT_THEN_KILL -> killsInOrder;
        };
    worker.begin(() -> killNow(effect));
  }

  void start(GuardEffect.StartPostgres effect) {
    starts.begin(() -> starter.startAndReap(effect));
  }

  void promote(GuardEffect.SignalPromote effect) {
    disk.begin(() -> {
      Optional<String> refusal = promoter.promote(effect);
      log.say(
          refusal.map(why -> "promotion refused: " + why).orElse("promotion signalled")
              + " token="
              + effect.token());
      loop.post(new GuardInput.PromoteEnded(effect.asker(), refusal));
    });
    vip.prepare();
  }

  void store(GuardEffect.Store effect) {
    disk.begin(() -> loop.post(new GuardInput.Stored(effect, storePaused(effect.paused()))));
  }

  void scan(GuardEffect.Scan effect) {
    looks.begin(() ->
        loop.post(probe.at(data(), files.settings(), starter.controlAtStart(), effect.epoch())));
  }

  void changeVip(GuardEffect.VipChange change) {
    vip.begin(change);
  }

  void changeWatchdog(GuardEffect.WatchdogChange change) {
    watchdog.ifPresent(it -> it.begin(change));
  }

  private void killNow(GuardEffect.KillAll effect) {
    long start = System.nanoTime();
    Killer.Outcome outcome =
        effect
            .spare()
            .map(spared -> files.settings().account().killAllBut(data(), spared, KILL_BOUND))
            .orElseGet(() ->
                files.settings().account().killAll(data(), manner(effect.manner()), KILL_BOUND));
    long millis = (System.nanoTime() - start) / 1_000_000L;
    log.say("finished killing after " + millis + " ms: surviving=" + outcome.left());
    loop.post(new GuardInput.Killed(effect.asker(), effect.spare().isEmpty(), outcome.left()));
  }

  private Optional<String> storePaused(boolean paused) {
    try {
      files.storePaused(paused);
      log.say("stored paused=" + paused);
      return Optional.empty();
    } catch (IOException problem) {
      return Optional.of("cannot store paused=" + paused + ": " + Failure.describe(problem));
    }
  }

  private Path data() {
    return files.settings().dataDirectory();
  }

  private static Killer.Manner manner(KillMode manner) {
    return switch (manner) {
      case AT_ONCE -> Killer.Manner.AT_ONCE;
      case QUIT_THEN_KILL -> Killer.Manner.QUIT_THEN_KILL;
    };
  }

  private static String describe(GuardEffect.KillAll effect) {
    return "killing the processes of the data directory"
        + effect.spare().map(pid -> " except postmaster " + pid).orElse("")
        + (effect.manner() == KillMode.QUIT_THEN_KILL
            ? " with SIGQUIT, then SIGKILL"
            : " with SIGKILL")
        + (effect.asker().isPresent() ? ": requested by the daemon" : ": decided by the guard");
  }
}
