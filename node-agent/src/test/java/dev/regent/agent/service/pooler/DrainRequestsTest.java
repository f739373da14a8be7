package dev.regent.agent.service.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.report.NodeReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DrainRequestsTest implements DrainRequests.Machines {
  private static final NodeId A = new NodeId("a");
  private static final Duration SHORT = Duration.ofMillis(10);

  private final DrainRequests drains = new DrainRequests(this::reports, this, () -> {});
  private Optional<String> blocker = Optional.empty();
  private boolean answers = true;
  private boolean running = true;
  private Optional<MachineState.Activity> machine = Optional.empty();

  @Test
  void aRequestLastsUntilTheServerHasClosed() throws InterruptedException {
    assertThat(drains.drain(Duration.ofMinutes(1))).isEmpty();
    drains.observe(TestReport.primary(A, 1).build());
    assertThat(drains.request()).isPresent();
    drains.observe(TestReport.primary(A, 1).closed().build());
    assertThat(drains.request()).isEmpty();
  }

  @Test
  void anOpenTransactionIsNamedWithItsPooler() throws InterruptedException {
    blocker = Optional.of("the transaction of backend 7");
    assertThat(drains.drain(SHORT))
        .contains("the transaction of backend 7 through the pooler on a");
    drains.release();
    assertThat(drains.request()).isEmpty();
  }

  @Test
  void aPoolerThatDoesNotAnswerCancelsNothing() throws InterruptedException {
    blocker = Optional.of("a transaction from an earlier request");
    answers = false;
    assertThat(drains.drain(SHORT)).isEmpty();
  }

  @Test
  void withoutAPoolerNothingIsRequested() throws InterruptedException {
    running = false;
    assertThat(drains.drain(Duration.ofMinutes(1))).isEmpty();
    assertThat(drains.request()).isEmpty();
  }

  @Test
  void anOpenTransactionOnAnApplicationMachineIsNamed() throws InterruptedException {
    machine = Optional.of(MachineState.Activity.DRAINING);
    assertThat(drains.drain(SHORT)).contains("one from 192.0.2.9 through the pooler on web");
    machine = Optional.of(MachineState.Activity.PAUSED);
    assertThat(drains.drain(Duration.ofMinutes(1))).isEmpty();
  }

  @Override
  public List<MachineSessions.Machine> now() {
    return machine.stream()
        .map(activity -> new MachineState(activity, drains.request(), PoolerReport.Load.NONE))
        .map(state ->
            new MachineSessions.Machine("web", "192.0.2.9", MachineState.parse(state.text())))
        .toList();
  }

  @Override
  public String oldestTransaction(MachineSessions.Machine busy) {
    return "one from " + busy.address();
  }

  private List<NodeReport> reports() {
    Optional<Long> answered = answers ? drains.request() : Optional.of(0L);
    var port =
        new PoolerReport.Port(
            PoolerPort.TRANSACTION,
            A,
            true,
            PoolerReport.Load.NONE,
            answered,
            blocker,
            Optional.empty());
    var pooler =
        new PoolerReport(
            true,
            Optional.empty(),
            running ? List.of(port) : List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty());
    return List.of(TestReport.primary(A, 1).with(pooler).build());
  }
}
