package dev.regent.agent.actor;

import akka.actor.typed.ActorRef;
import dev.regent.agent.engine.Observation;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes PostgreSQL off the actor's thread, one probe at a time.
 *
 * <p><b>Failure modes.</b> A probe that throws reports PostgreSQL as unresponsive, because the
 * previous result would otherwise remain in force.
 */
final class ProbeRunner {
  private static final Logger LOG = LoggerFactory.getLogger("dev.regent.agent");

  private static final Observation NOTHING_SEEN =
      new Observation(
          PostgresView.ABSENT.with(PostgresStatus.UNRESPONSIVE), Optional.empty(), false, false);

  private final ActorRef<AgentCommand> self;
  private final AgentPorts ports;
  private final Executor thread;
  private boolean running;
  private boolean again;

  ProbeRunner(ActorRef<AgentCommand> self, AgentPorts ports) {
    this.self = self;
    this.ports = ports;
    this.thread = ports.workers().inOrder("probe");
  }

  /** Starts a probe. If one is running, another starts when it has ended. */
  void look() {
    if (running) {
      again = true;
      return;
    }
    running = true;
    again = false;
    thread.execute(this::observe);
  }

  private void observe() {
    MonotonicTime begun = ports.clock().get();
    Observation seen = NOTHING_SEEN;
    try {
      seen = ports.engine().observe();
    } catch (RuntimeException unforeseen) {
      LOG.error("a check of PostgreSQL failed with an internal error", unforeseen);
    } finally {
      self.tell(new AgentCommand.Looked(seen, begun));
    }
  }

  void done() {
    running = false;
    if (again) {
      look();
    }
  }
}
