package dev.regent.agent.daemon;

import dev.regent.agent.linux.process.Supervisor;
import dev.regent.agent.service.Service;
import dev.regent.agent.service.Tasks;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends heartbeats to the {@link Supervisor}, such as systemd, from the threads on which the voters
 * run. If those threads all hang, the daemon is therefore restarted, although its process still
 * exists.
 */
record SupervisorHeartbeat(Supervisor supervisor, Supplier<Executor> voters) implements Service {

  private static final Logger LOG = LoggerFactory.getLogger(SupervisorHeartbeat.class);

  /** Reports that the node is ready, and then sends heartbeats. */
  @Override
  public void start(Tasks tasks) {
    if (!supervisor.ready()) {
      LOG.error(
          "Cannot tell systemd that the daemon is ready, so systemd will restart it."
              + " Check that the service can reach the socket {}.",
          supervisor.address());
    }
    supervisor
        .patience()
        .ifPresent(patience -> tasks.every("signs-of-life", patience.dividedBy(4), this::one));
  }

  private void one() {
    try {
      voters.get().execute(supervisor::alive);
    } catch (RejectedExecutionException replaced) {
      // The executor is being replaced, and the next heartbeat uses the new one.
    }
  }
}
