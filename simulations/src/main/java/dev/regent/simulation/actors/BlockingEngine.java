package dev.regent.simulation.actors;

import dev.regent.agent.engine.Engine;
import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.Observation;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.simulation.world.base.Sim;
import dev.regent.simulation.world.postgres.EngineModel;
import dev.regent.simulation.world.postgres.JobRun;
import dev.regent.simulation.world.postgres.Postgres;
import dev.regent.simulation.world.postgres.ServerObservations;
import dev.regent.simulation.world.postgres.SimRelay;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Offers the {@link EngineModel}, which simulates the agent's jobs on PostgreSQL, through the
 * daemon's blocking interface. Only a simulated thread ({@link Strand}) may call it.
 */
final class BlockingEngine implements Engine {
  private final DaemonProcess process;
  private final Strands strands;
  private final BlockingGuard guard;
  private final SimRelay relay;
  private final EngineModel model;
  private final ServerObservations looks;

  BlockingEngine(DaemonProcess process, Strands strands, Postgres postgres, BlockingGuard guard) {
    this.process = process;
    this.strands = strands;
    this.relay = postgres.relay();
    this.guard = guard;
    this.looks = new ServerObservations(postgres);
    this.model = new EngineModel(process.sim(), postgres, guard::ask);
  }

  @Override
  public Observation observe() {
    Sim sim = process.sim();
    strands.sleep(looks.isSilent() ? sim.delay(400, 600) : sim.briefDelay(200, 4_000));
    Observation seen = looks.look();
    strands.sleep(sim.briefDelay(100, 2_000));
    return seen;
  }

  @Override
  public JobResult run(Job job) {
    return strands.await(ended -> {
      JobRun run = model.run(job, process.life(), ended);
      Strand.current().whenInterrupted(run::cancel);
    });
  }

  /** Does nothing, because simulated servers find each other by name. */
  @Override
  public void setDataNodes(List<DataNodeSettings> dataNodes) {}

  @Override
  public void use(ServerSettings settings) {}

  @Override
  public void delay(Duration delay) {}

  @Override
  public List<String> problemsOf(ServerSettings settings) {
    return List.of();
  }

  @Override
  public void onChange(Runnable changed) {
    guard.onPostgresGone(changed);
    relay.runIn(process.life(), changed);
  }

  @Override
  public void relay(Optional<WitnessOrder> order) {
    relay.obey(order);
  }

  @Override
  public void close() {}
}
