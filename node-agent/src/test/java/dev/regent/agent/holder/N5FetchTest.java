package dev.regent.agent.holder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.TestInstruction;
import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.witness.StoreId;
import dev.regent.protocol.witness.StoreMark;
import dev.regent.protocol.witness.WitnessPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What ends a fetch of the witness's WAL, and what does not. */
class N5FetchTest {
  private static final WitnessOrder WITNESS =
      new WitnessOrder(
          new WitnessPlan(new NodeId("w"), 7483, 1L << 30),
          "w",
          Optional.of(new StoreMark(new StoreId(1), WalPosition.NONE)),
          Optional.empty(),
          List.of(),
          List.of(),
          Optional.empty());

  @Test
  void aFetchMayTakeAnHourButEndsWhenThereIsAPrimaryToFollow() {
    Node node = tell(new Node().sees(PostgresStatus.STANDBY), 12, new Desired.Stand());
    node.after(Duration.ofMillis(1)).ends(new JobResult.Done());
    node.after(Duration.ofMillis(1))
        .looks(Node.cutLook(true))
        .hears(new Message.ReportRequest(Node.SESSION, Node.revision(12), 7))
        .after(Duration.ofMillis(5))
        .looks(Node.cutLook(true));
    assertThat(node.state.work().running().orElseThrow().job()).isInstanceOf(Job.FetchWal.class);

    node.after(Duration.ofHours(1)).wake();
    tell(node, 13, new Desired.Stand());
    assertThat(node.state.work().cancelled()).isFalse();

    tell(node, 14, Node.follow(Remedy.NONE));
    assertThat(node.of(AgentEffect.Cancel.class)).hasSize(1);
  }

  private static Node tell(Node node, long revision, Desired desired) {
    return node.hears(
        new TestInstruction(Node.SESSION, Node.revision(revision))
            .voters(node.voters)
            .ttl(node.ttl)
            .desired(desired)
            .witness(WITNESS)
            .build());
  }
}
