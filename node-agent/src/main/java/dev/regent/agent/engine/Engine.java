package dev.regent.agent.engine;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.message.WitnessOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One managed PostgreSQL server. Its methods may block, and are called on virtual threads.
 *
 * <p>{@link #run} carries out one job at a time. Jobs are idempotent, so they can be run again
 * after an interruption at any step, including a crash of the daemon. An engine never decides which
 * node is the primary, and only {@link Job.Promote}, through the guard, makes PostgreSQL writable.
 *
 * <p>Every expected failure is a {@link JobResult.Failed} that says what was wrong, where, and what
 * to do. A job that exceeds its deadline is ended, together with its helper processes.
 */
public interface Engine extends AutoCloseable {
  /**
   * Probes the server over its open sessions, within the health deadline.
   *
   * <p>An unhealthy server causes no exception. The observation describes its state.
   */
  Observation observe();

  /** Carries out a job. Interrupting the calling thread cancels it as soon as that is safe. */
  JobResult run(Job job);

  /**
   * Sets the data nodes, including this one, as the ledger names them. Until the first call, those
   * in the configuration file apply (M8). It does not wait.
   */
  void setDataNodes(List<DataNodeSettings> dataNodes);

  /**
   * Sets the PostgreSQL settings that all data nodes share, without waiting. Settings that need no
   * restart take effect automatically.
   */
  void use(ServerSettings settings);

  /**
   * Sets the delay with which a standby applies WAL, or zero for none. The call does not block. The
   * delay also applies to later starts, until it is changed.
   */
  void delay(Duration delay);

  /** Starts, changes or ends the stream of WAL to the witness. It does not wait. */
  void relay(Optional<WitnessOrder> order);

  /**
   * Returns one sentence for each of these settings that the server would reject. It changes
   * nothing (M14).
   */
  List<String> problemsOf(ServerSettings settings);

  /**
   * Registers a listener for possible changes of the server's state: the postmaster has exited
   * (which is noticed at once), a session was lost, or a WAL sender or receiver started or stopped.
   * The listener may be called on any thread.
   */
  void onChange(Runnable changed);

  @Override
  void close();
}
