package dev.regent.agent.holder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.TestInstruction;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.state.VoterSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ApplyDelayTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void aNodesDelaySurvivesChangesOfThePrimary() {
    for (Desired desired :
        List.of(Node.follow(Remedy.REWIND), new Desired.Stand(), new Desired.Observe())) {
      assertThat(ApplyDelay.of(told(desired), Node.A)).as("%s", desired).isEqualTo(HOUR);
      assertThat(ApplyDelay.of(told(desired), Node.B)).as("%s", desired).isEqualTo(Duration.ZERO);
    }
  }

  @Test
  void aNodeThatIsToBePromotedAppliesItsWalAtOnce() {
    assertThat(ApplyDelay.of(told(Node.lead(Node.T1)), Node.A)).isEqualTo(Duration.ZERO);
    assertThat(ApplyDelay.of(told(Node.serve(Node.T1)), Node.A)).isEqualTo(Duration.ZERO);
  }

  private static Instruction told(Desired desired) {
    NodeTags late =
        new NodeTags(
            false, false, false, false, Optional.empty(), Optional.of(HOUR), Optional.empty());
    return new TestInstruction(Node.SESSION, Node.revision(11))
        .voters(new VoterSet(Node.revision(1), List.of(Node.voter(Node.A))))
        .desired(desired)
        .members(List.of(member(Node.A).with(late), member(Node.B)))
        .build();
  }

  private static Member member(NodeId node) {
    Endpoint somewhere = new Endpoint("10.0.0.1", 7400);
    return new Member(
        node,
        somewhere,
        somewhere,
        Optional.of(new Member.Copy(somewhere, 100)),
        true,
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
