package dev.regent.agent.service.pooler;

import static dev.regent.agent.service.pooler.TestReport.primary;
import static dev.regent.agent.service.pooler.TestReport.standby;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.service.pooler.core.Contact;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoutingTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final PoolerReport DRAINING =
      new PoolerReport(
          true, Optional.of(7L), List.of(), List.of(), Optional.empty(), Optional.empty());

  private Optional<NodeId> holder = Optional.of(A);
  private List<NodeId> zoneOfC = List.of();
  private NodeTags tagsOfC = NodeTags.NONE;
  private boolean paused;
  private boolean answers = true;

  @Test
  void writersGoToTheOpenPrimaryWithTheNewestLease() {
    assertThat(write(primary(A, 1), standby(B))).contains(A);
    assertThat(write(primary(A, 1), primary(B, 2))).contains(B);
    assertThat(write(primary(A, 1), primary(B, 2).closed())).isEmpty();
    assertThat(write(primary(A, 1).withoutLease(), standby(B))).isEmpty();
  }

  @Test
  void writersWaitWhileThePrimaryDrainsOrCannotAdmitPoolers() {
    assertThat(write(primary(A, 1).with(DRAINING))).isEmpty();
    assertThat(
            write(
                primary(A, 1)
                    .with(
                        new PoolerReport(
                            false,
                            Optional.empty(),
                            List.of(),
                            List.of(),
                            Optional.empty(),
                            Optional.empty()))))
        .isEmpty();
    assertThat(routing(primary(A, 1).with(DRAINING)).drain()).contains(new Routes.Drain(A, 7));
  }

  @Test
  void aSilentPrimaryIsKeptOnlyWhileItAnswersAndTheLedgerAllowsIt() {
    assertThat(write(standby(B))).contains(A);
    assertThat(routing(standby(B)).isDeposed(A)).isFalse();
    holder = Optional.empty();
    assertThat(routing(standby(B)).isDeposed(A)).isTrue();
    assertThat(write(standby(B))).isEmpty();
    paused = true;
    assertThat(write(standby(B))).contains(A);
    answers = false;
    assertThat(write(standby(B))).isEmpty();
  }

  @Test
  void readersStayOnTheirStandbyAndOtherwisePreferTheLocalOne() {
    assertThat(read(A, primary(A, 1), standby(B), standby(C))).contains(C);
    assertThat(read(B, primary(A, 1), standby(B), standby(C))).contains(B);
    assertThat(read(B, primary(A, 1), standby(B).with(DRAINING), standby(C))).contains(C);
    assertThat(read(B, primary(A, 1), standby(C))).contains(C);
  }

  @Test
  void readersAvoidAStandbyThatLagsOrIsSetAside() {
    assertThat(read(A, primary(A, 1), standby(B).behind(20))).contains(A);
    assertThat(read(B, primary(A, 1), standby(B).behind(20))).contains(B);
    assertThat(read(B, primary(A, 1), standby(B).behind(70))).contains(A);
    tagsOfC =
        new NodeTags(
            false, false, true, false, Optional.empty(), Optional.empty(), Optional.empty());
    assertThat(read(C, primary(A, 1), standby(C))).contains(A);
  }

  @Test
  void readersReturnToAStandbyInThePoolersZone() {
    zoneOfC = List.of(A, C);
    assertThat(read(B, primary(A, 1), standby(B), standby(C))).contains(C);
    assertThat(read(C, primary(A, 1), standby(B), standby(C).behind(70))).contains(B);
    zoneOfC = List.of(B, C);
    assertThat(read(B, primary(A, 1), standby(B), standby(C))).contains(B);
  }

  @Test
  void aDrainedNodeGivesUpItsReadersAndItsPoolersClients() {
    TestReport serving = primary(A, 1).with(withVerdict(PoolerVerdict.SERVING));
    assertThat(routing(serving, standby(C)).yieldsClients()).isFalse();
    tagsOfC = NodeTags.NONE.with(Optional.of(NodeTags.Drain.ORDERED));
    assertThat(read(C, primary(A, 1), standby(C))).contains(A);
    assertThat(routing(serving, standby(C)).yieldsClients()).isTrue();
    TestReport onlyOne = standby(C).with(withVerdict(PoolerVerdict.SERVING));
    assertThat(
            routing(primary(A, 1).with(withVerdict(PoolerVerdict.DOWN)), onlyOne).yieldsClients())
        .isFalse();
  }

  private static PoolerReport withVerdict(PoolerVerdict verdict) {
    return new PoolerReport(
        true, Optional.empty(), List.of(), List.of(), Optional.of(verdict), Optional.empty());
  }

  private Optional<NodeId> write(TestReport... reports) {
    return routing(reports).target(PoolerPort.TRANSACTION, Optional.of(A), _ -> answers);
  }

  private Optional<NodeId> read(NodeId current, TestReport... reports) {
    return routing(reports).target(PoolerPort.READ, Optional.of(current), _ -> answers);
  }

  private Routing routing(TestReport... reports) {
    return new Routing(
        C,
        Stream.of(reports).map(TestReport::build).toList(),
        node -> node.equals(C) ? tagsOfC : NodeTags.NONE,
        zoneOfC::contains,
        holder,
        paused,
        false,
        Contact.FULL);
  }
}
