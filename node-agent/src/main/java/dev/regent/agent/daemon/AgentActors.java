package dev.regent.agent.daemon;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import dev.regent.agent.actor.AgentActor;
import dev.regent.agent.actor.AgentCommand;
import dev.regent.agent.actor.AgentPorts;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.message.Message;
import java.util.function.Predicate;

/**
 * Starts the actor system of a data node's agent. It is separate from the actor system in which the
 * node's voters run.
 */
final class AgentActors {
  private AgentActors() {}

  static ActorSystem<AgentCommand> start(
      ClusterSystem cluster, AgentPorts ports, Predicate<Message> isAllowed) {
    DatabaseName database = ports.setup().database().name();
    ActorSystem<AgentCommand> agent =
        ActorSystem.create(
            AgentActor.create(ports),
            "agent-" + database,
            ConfigFactory.parseResources("regent-agent.conf")
                .withFallback(ConfigFactory.defaultReference())
                .resolve());
    cluster.registerAgent(
        database,
        envelope -> {
          if (isAllowed.test(envelope.message())) {
            agent.tell(new AgentCommand.Delivered(envelope));
          }
        });
    return agent;
  }
}
