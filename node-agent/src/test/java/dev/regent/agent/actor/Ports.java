package dev.regent.agent.actor;

import dev.regent.agent.engine.Engine;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.holder.Agent;
import dev.regent.agent.holder.AgentSetup;
import dev.regent.agent.holder.AgentState;
import dev.regent.agent.service.silence.SilenceLog;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.actor.metrics.VoterMetrics;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** The ports of the agent of data node a, for a test that needs only one of them. */
final class Ports {
  static final Session SESSION = new Session(new NodeId("a"), 4, 44);

  private static final AgentSetup SETUP =
      new AgentSetup(
          SESSION.node(),
          new DatabaseSettings(
              new DatabaseName("orders"),
              List.of(SESSION.node()),
              ProtectionMode.AVAILABILITY,
              1,
              0,
              List.of(new DataNodeSettings(SESSION.node(), new Endpoint("10.0.0.1", 5432), 100)),
              Optional.empty(),
              Profile.DEFAULT.roles(),
              Optional.empty(),
              Optional.empty(),
              false),
          Profile.DEFAULT.lease(),
          Profile.DEFAULT.election(),
          Optional.empty());

  private Ports() {}

  static AgentPorts of(Engine engine, InstructionStore lastOrder) {
    return new AgentPorts(
        SETUP,
        engine,
        willing(),
        lastOrder,
        Workers.virtualThreads(),
        () -> MonotonicTime.ZERO,
        InstantSource.system(),
        envelope -> {},
        () -> LocalVoter.of(Optional.empty()),
        report -> {},
        (milestone, token) -> {},
        why -> {},
        _ -> Optional.empty(),
        new VoterMetrics(),
        new SilenceLog(InstantSource.fixed(Instant.EPOCH)),
        Optional::empty,
        Optional::empty);
  }

  static AgentState state() {
    return Agent.initial(
        SETUP, new Agent.TakeOver(SESSION, Revision.NONE, false, List.of()), MonotonicTime.ZERO);
  }

  /** Returns a guard that accepts every command. */
  private static Guard willing() {
    return (Guard)
        Proxy.newProxyInstance(
            Guard.class.getClassLoader(),
            new Class<?>[] {Guard.class},
            (proxy, method, arguments) -> new Guard.Answer.Done());
  }
}
