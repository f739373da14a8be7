package dev.regent.agent.engine.postgres.process;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Detects the exit of the postmaster and of the WAL receiver immediately, using a pidfd. The
 * postmaster's exit can lead to a failover. The WAL receiver's exit matters in a switchover, where
 * it shows that the old primary has sent the last of its WAL.
 *
 * <p>Each watched process has its own platform thread, because poll(2) would pin the carrier of a
 * virtual thread.
 */
public final class ProcessExitWatch {
  private final Runnable died;
  private Optional<DataProcesses.Identity> postmaster = Optional.empty();
  private AtomicBoolean postmasterExited = new AtomicBoolean();
  private OptionalLong receiver = OptionalLong.empty();

  public ProcessExitWatch(Runnable died) {
    this.died = died;
  }

  /**
   * Watches this postmaster unless it is already watched. Called whenever the probes begin to use a
   * new SQL session.
   */
  public void postmaster(DataProcesses.Identity found) {
    if (!postmaster.equals(Optional.of(found))) {
      postmaster = Optional.of(found);
      AtomicBoolean exited = new AtomicBoolean();
      postmasterExited = exited;
      start(
          found.pid(),
          () -> {
            exited.set(true);
            died.run();
          });
    }
  }

  /** Watches this WAL receiver unless it is already watched. Called for each probe. */
  public void receiver(OptionalLong pid) {
    if (!pid.equals(receiver)) {
      receiver = pid;
      pid.ifPresent(known -> start(known, died));
    }
  }

  public boolean hasPostmasterExited() {
    return postmasterExited.get();
  }

  /**
   * Starts a thread that runs {@code then} when the process has exited or the thread is
   * interrupted.
   */
  public static Thread start(long pid, Runnable then) {
    return Thread.ofPlatform()
        .daemon()
        .name("exit-" + pid)
        .start(() -> {
          PidFd.awaitExit(pid);
          then.run();
        });
  }
}
