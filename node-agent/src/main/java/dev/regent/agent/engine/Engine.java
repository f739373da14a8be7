package dev.regent.agent.engine;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.message.WitnessOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One managed PostgreSQL server. Blocking; called on virtual threads.
 *
 * <p><b>Guarantees.</b> {@link #run} carries out one job at a time and is idempotent: a job that
 * was interrupted at any step, by a crash of the daemon too, can be run again. Nothing here decides
 * who is primary, and nothing makes PostgreSQL writable but {@link Job.Promote} through the guard.
 *
 * <p><b>Failure modes.</b> Every expected failure is a {@link JobResult.Failed} with what was
 * wrong, where, and what to do. A job past its deadline is ended, helper processes included.
 */
public interface Engine extends AutoCloseable {
  /**
   * Looks at the server now, on held sessions, within the health deadline.
   *
   * <p>Never throws for an unwell server: that is what the observation says.
   */
  Observation observe();

  /** Carries out a job. Interrupting the calling thread cancels it as soon as that is safe. */
  JobResult run(Job job);

  /**
   * The data nodes of the database by the ledger, this one among them; returns at once. Until then
   * those of the file count (M8).
   */
  void setDataNodes(List<DataNodeSettings> dataNodes);

  /**
   * PostgreSQL's settings for all data nodes from now on; returns at once. What needs no restart
   * comes into force by itself.
   */
  void use(ServerSettings settings);

  /**
   * How late the server applies WAL from now on, zero for at once; returns at once. Holds for later
   * starts, too, until this says otherwise.
   */
  void delay(Duration delay);

  /** Starts, changes or ends the stream of WAL to the witness. It does not wait. */
  void relay(Optional<WitnessOrder> order);

  /**
   * What the server would refuse of these settings, one sentence each; none when it would take
   * them. Changes nothing (M14).
   */
  List<String> problemsOf(ServerSettings settings);

  /**
   * Registers what to call, from any thread, when the server's state may have changed: postmaster
   * died (noticed at once), held session lost, walsender or receiver came or went.
   */
  void onChange(Runnable changed);

  @Override
  void close();
}
