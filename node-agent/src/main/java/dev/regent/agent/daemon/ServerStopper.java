package dev.regent.agent.daemon;

import akka.actor.typed.ActorRef;
import dev.regent.agent.actor.AgentCommand;
import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.ManagedEngine;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.core.RenewalStatus;
import dev.regent.agent.shutdown.StoppableServer;
import dev.regent.protocol.Revision;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a data node's PostgreSQL cleanly. */
final class ServerStopper implements StoppableServer {
  private static final Logger LOG = LoggerFactory.getLogger(ServerStopper.class);
  private static final int AGENT_SECONDS = 10;

  /** How many times the shutdown is tried, each time for up to a minute. */
  private static final int ATTEMPTS = 2;

  private final ManagedEngine engine;
  private final ActorRef<AgentCommand> agent;
  private final Supplier<Optional<NodeReport>> report;
  private final Guard guard;
  private final AtomicBoolean stopping = new AtomicBoolean();

  /**
   * Creates the stopper. Whether the node is paused is read from the agent's last {@code report},
   * or from the guard until there is one.
   */
  ServerStopper(
      ManagedEngine engine,
      ActorRef<AgentCommand> agent,
      Supplier<Optional<NodeReport>> report,
      Guard guard) {
    this.engine = engine;
    this.agent = agent;
    this.report = report;
    this.guard = guard;
  }

  /**
   * Starts to stop the server in the background if the database is paused. Otherwise it returns the
   * reason for refusing.
   */
  Optional<String> beginStopIfPaused() {
    if (!isPaused()) {
      return Optional.of("the database is not paused on this node; use regent stop");
    }
    if (stopping.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("stop-postgres").start(this::stopIfStillPaused);
    }
    return Optional.empty();
  }

  private void stopIfStillPaused() {
    try {
      checkpoint();
      var _ = isPaused() && shutDown();
    } finally {
      stopping.set(false);
    }
  }

  @Override
  public boolean isPaused() {
    return report.get().map(NodeReport::paused).orElse(guard.holding().paused());
  }

  /**
   * Returns whether the guard would keep the lease while the daemon restarts (G4). It returns false
   * if the guard needs to be replaced, because it is of another release or has old settings. A
   * guard can be replaced only while its node is a standby, and the result false makes the primary
   * switch over before the restart.
   */
  @Override
  public boolean outlastsDaemon() {
    boolean isOutdated =
        report.get().flatMap(NodeReport::warnings).orElse(List.of()).stream()
            .anyMatch(one -> one.is(WarningCode.GUARD));
    return !isOutdated && guard.renewal().filter(RenewalStatus::selfSufficient).isPresent();
  }

  @Override
  public void announceStop(boolean announced) {
    engine
        .warnings()
        .set(
            WarningCode.STOPPING,
            announced ? Optional.of("the node is shutting down") : Optional.empty());
    agent.tell(new AgentCommand.LookNow());
  }

  @Override
  public void suspendJobs() throws InterruptedException {
    CountDownLatch suspended = new CountDownLatch(1);
    agent.tell(new AgentCommand.SuspendJobs(suspended::countDown));
    if (!suspended.await(AGENT_SECONDS, TimeUnit.SECONDS)) {
      LOG.warn("the agent did not answer within {} s; the shutdown continues", AGENT_SECONDS);
    }
  }

  @Override
  public boolean stop() {
    checkpoint();
    return shutDown();
  }

  /**
   * Runs a checkpoint while clients are still served, which keeps the shutdown checkpoint short.
   */
  private void checkpoint() {
    if (report.get().filter(last -> last.postgres().status().answers()).isPresent()) {
      var _ = succeeds(new Job.Checkpoint(), "the checkpoint before the shutdown failed");
    }
  }

  private boolean shutDown() {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      // Despite its name, this job only stops the server. In a real restart, the agent starts the
      // server with a separate job.
      if (succeeds(new Job.Restart(Revision.NONE), "PostgreSQL has not stopped")) {
        return true;
      }
    }
    return false;
  }

  private boolean succeeds(Job job, String failure) {
    if (engine.run(job) instanceof JobResult.Failed failed) {
      LOG.warn("{}: {}", failure, failed.message());
      return false;
    }
    return true;
  }
}
