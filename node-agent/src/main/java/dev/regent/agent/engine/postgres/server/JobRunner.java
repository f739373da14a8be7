package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.ManagedEngine;
import dev.regent.agent.engine.container.ContainerUnfit;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs jobs one at a time, and turns each expected failure into a result. A job is one operation on
 * the local server, such as a start or a promotion, and an engine is the code that implements the
 * jobs for one kind of server. {@link Job.Kill} does not wait for the running job, because fencing
 * must never wait.
 */
public final class JobRunner {
  private final ReentrantLock oneJob = new ReentrantLock();

  /** An engine's implementation of its jobs. */
  public interface Work {
    JobResult carryOut(Job job) throws JobFailed, IOException;
  }

  /** A piece of work that returns no result. */
  public interface Step {
    void run() throws JobFailed, IOException;
  }

  public JobResult run(Job job, Work work) {
    try {
      if (job instanceof Job.Kill) {
        return work.carryOut(job);
      }
      oneJob.lockInterruptibly();
      try {
        return work.carryOut(job);
      } finally {
        oneJob.unlock();
      }
    } catch (JobFailed failed) {
      return failed.result();
    } catch (ContainerUnfit unfit) {
      return new JobResult.Failed(
          ProblemCode.CONTAINER_UNFIT, String.valueOf(unfit.getMessage()), true);
    } catch (IOException failed) {
      return new JobResult.Failed(ProblemCode.FILE_FAILED, Failure.describe(failed), true);
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
      return new JobResult.Failed(ProblemCode.CANCELLED, "cancelled while another job ran", true);
    }
  }

  public static JobResult done(Step step) throws JobFailed, IOException {
    step.run();
    return new JobResult.Done();
  }

  /**
   * Deletes the replaced data directories that have been kept for longer than {@code retention}
   * (D1). While a job is running, it only completes a deletion that has already begun. See {@link
   * ManagedEngine#expireKept}.
   */
  public synchronized void expireKept(DataDirectory directory, Duration retention, Instant now)
      throws IOException {
    ReplacedDirectories copies = new ReplacedDirectories(directory.layout(), directory);
    do {
      copies.delete();
    } while (expireUnlessBusy(copies, retention, now));
  }

  private boolean expireUnlessBusy(ReplacedDirectories copies, Duration retention, Instant now)
      throws IOException {
    if (!oneJob.tryLock()) {
      return false;
    }
    try {
      return copies.expire(retention, now);
    } finally {
      oneJob.unlock();
    }
  }

  public void unlessBusy(Step step) throws JobFailed, IOException {
    if (oneJob.tryLock()) {
      try {
        step.run();
      } finally {
        oneJob.unlock();
      }
    }
  }

  /**
   * Deletes a replaced data directory before its retention period has ended. Jobs are blocked only
   * while the directory is renamed, not while it is deleted.
   */
  public synchronized void deleteKept(DataDirectory directory, Path kept) throws IOException {
    ReplacedDirectories copies = new ReplacedDirectories(directory.layout(), directory);
    copies.delete();
    if (!oneJob.tryLock()) {
      throw new IOException("this node is working on its data directory; try again later");
    }
    try {
      copies.expireNow(kept);
    } finally {
      oneJob.unlock();
    }
    copies.delete();
  }
}
