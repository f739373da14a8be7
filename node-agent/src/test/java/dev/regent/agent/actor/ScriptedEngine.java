package dev.regent.agent.actor;

import dev.regent.agent.engine.Engine;
import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.Observation;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.message.WitnessOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** An engine that does what the test says. */
record ScriptedEngine(Supplier<Observation> looks, Function<Job, JobResult> jobs)
    implements Engine {
  @Override
  public Observation observe() {
    return looks.get();
  }

  @Override
  public JobResult run(Job job) {
    return jobs.apply(job);
  }

  @Override
  public void setDataNodes(List<DataNodeSettings> dataNodes) {}

  @Override
  public void use(ServerSettings settings) {}

  @Override
  public void relay(Optional<WitnessOrder> order) {}

  @Override
  public void delay(Duration delay) {}

  @Override
  public List<String> problemsOf(ServerSettings settings) {
    return List.of();
  }

  @Override
  public void onChange(Runnable changed) {}

  @Override
  public void close() {}
}
