package dev.regent.agent.guard.client;

import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.linux.process.Killer;
import dev.regent.agent.linux.process.TraversableDirectories;
import dev.regent.files.Directories;
import dev.regent.protocol.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Attaches to the node's guard, or starts one (H3).
 *
 * <p>A running guard that answers is taken over, and keeps its session, its armed deadline and its
 * PostgreSQL server. A guard that does not answer or speaks another protocol version is killed, and
 * its exit is confirmed before it is replaced. A guard of another release or with other settings is
 * replaced in the same way, but only if it is neither armed nor paused. The standby that such a
 * guard runs is then restarted.
 *
 * <p>Before a new session opens, every process of the data directory is killed and confirmed dead,
 * unless a pause is recorded on disk (H6).
 */
public final class GuardLauncher {
  private static final Duration KILL_BOUND = Duration.ofSeconds(10);
  private static final Duration START_BOUND = Duration.ofSeconds(15);
  private static final long PAUSE_NANOS = 3_000_000L;

  private final GuardFiles files;
  private final Consumer<String> log;
  private final Replacement replacement;

  private GuardLauncher(GuardSettings settings, Consumer<String> log, Replacement replacement) {
    this.files = new GuardFiles(settings);
    this.log = log;
    this.replacement = replacement;
  }

  /**
   * A listener for the replacement of a working guard. The replacement restarts the standby that
   * the guard runs.
   */
  public interface Replacement {
    /** A listener that does nothing. */
    Replacement UNNOTICED =
        new Replacement() {
          @Override
          public void begins() {}

          @Override
          public void stopped(Session ended) {}
        };

    /** Called before the standby is stopped. The standby keeps running until this returns. */
    void begins();

    /** Called after the standby has stopped. It cannot start again until there is a new guard. */
    void stopped(Session ended);
  }

  /**
   * Attaches to the guard with these settings. Starting one takes about half a second.
   *
   * @param log receives messages for the operator
   * @param replacement called on this thread
   * @throws IOException with the cause; the caller may try again
   */
  public static GuardClient attach(
      GuardSettings settings, Consumer<String> log, Replacement replacement) throws IOException {
    return new GuardLauncher(settings, log, replacement).attach();
  }

  private GuardClient attach() throws IOException {
    TraversableDirectories.makeOwn(files.settings().runDirectory());
    Directories.create(files.settings().stateDirectory());
    Optional<GuardClient> living = living();
    if (living.isEmpty()) {
      end("it does not answer");
      return startNew();
    }
    Optional<String> difference = difference();
    Guard.Holding holding = living.get().holding();
    if (difference.isEmpty() || holding.armed().isPresent() || holding.paused()) {
      return living.get();
    }
    replacement.begins();
    holding.postmasterPid().ifPresent(pid -> GuardStopper.stopStandby(files.settings(), pid));
    living.get().close();
    end("it " + difference.get());
    replacement.stopped(living.get().session());
    return startNew();
  }

  /**
   * Returns a warning if the running guard differs from the one that this daemon would start. Such
   * a guard is left running, because replacing it would stop its PostgreSQL server.
   */
  public static Optional<String> warning(GuardSettings settings) throws IOException {
    return new GuardLauncher(settings, line -> {}, Replacement.UNNOTICED)
        .difference()
        .map(difference ->
            ("the guard of %s %s; restart the daemon while this node is a standby, and it is"
                    + " replaced")
                .formatted(settings.dataDirectory(), difference));
  }

  /**
   * Kills the guard of a data directory that Regent stops managing. Any server that the guard
   * started ends too.
   *
   * @throws IOException if the guard does not exit
   */
  public static void end(GuardSettings settings) throws IOException {
    Optional<OldGuard> living = OldGuard.living(new GuardFiles(settings));
    if (living.isPresent()) {
      living.get().killAndConfirm();
    }
  }

  private Optional<GuardClient> living() {
    if (!Files.exists(files.socket())) {
      return Optional.empty();
    }
    try {
      GuardClient client = GuardClient.takeOver(files.socket());
      log.accept("guard taken over session=" + client.session());
      return Optional.of(client);
    } catch (IOException silent) {
      log.accept("guard not taken over reason=" + silent.getMessage());
      return Optional.empty();
    }
  }

  private Optional<String> difference() throws IOException {
    List<String> has = OldGuard.living(files).map(OldGuard::command).orElse(List.of());
    List<String> wanted = GuardJvm.arguments(files.settings());
    int classes = has.indexOf(wanted.getFirst());
    if (classes < 0 || has.subList(classes, has.size()).equals(wanted)) {
      return Optional.empty();
    }
    String place = has.get(classes + 1);
    return Optional.of(
        place.equals(wanted.get(1))
            ? "still has the settings (VIP, watchdog) that it started with"
            : "is of another release, " + place);
  }

  private void end(String why) throws IOException {
    Optional<OldGuard> old = OldGuard.living(files);
    if (old.isPresent()) {
      log.accept("guard replaced: " + why + " pid=" + old.get().pid());
      old.get().killAndConfirm();
    }
    if (files.isPaused()) {
      log.accept("paused: the processes of the data directory are left alone");
    } else {
      killAll();
    }
  }

  private void killAll() throws IOException {
    Killer.Outcome outcome =
        files
            .settings()
            .account()
            .killAll(files.settings().dataDirectory(), Killer.Manner.QUIT_THEN_KILL, KILL_BOUND);
    if (!outcome.isGone()) {
      throw new IOException(
          "processes "
              + outcome.left()
              + " of "
              + files.settings().dataDirectory()
              + " cannot be killed, so a new guard cannot start");
    }
  }

  private GuardClient startNew() throws IOException {
    GuardJvm.start(files);
    long end = System.nanoTime() + START_BOUND.toNanos();
    while (true) {
      try {
        GuardClient client = GuardClient.takeOver(files.socket());
        log.accept("guard started session=" + client.session());
        return client;
      } catch (IOException notYet) {
        if (System.nanoTime() > end) {
          throw new IOException("the guard did not start: see " + files.log(), notYet);
        }
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }
}
