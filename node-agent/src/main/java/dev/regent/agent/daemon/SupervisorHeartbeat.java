package dev.regent.agent.daemon;

import dev.regent.agent.process.Supervisor;
import dev.regent.controller.task.Periodic;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Tells the supervisor that the voters' threads work, not only that there is a process: one whose
 * threads all hang is started again.
 */
record SupervisorHeartbeat(Supervisor supervisor, Supplier<Executor> voters) {

  /** Says that the node is ready, and from then on, on a thread that ends with the JVM, more. */
  void start() {
    supervisor.ready();
    supervisor
        .patience()
        .ifPresent(patience -> Periodic.start("signs-of-life", patience.dividedBy(4), this::one));
  }

  private void one() {
    try {
      voters.get().execute(supervisor::alive);
    } catch (RejectedExecutionException replaced) {
      // The next sign comes from the voters' next threads.
    }
  }
}
