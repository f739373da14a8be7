package dev.regent.agent.holder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.ProfileOrder;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("V8: a holder asks for the TTL of its profile, and counts only grants of that TTL")
class V8HolderTest {

  private static final Duration TTL = Profile.RELAXED.lease().ttl();

  private final Node node = Node.serving().after(Node.LEASE.renewInterval()).wake();

  @Test
  void aNewProfileStartsARoundAtOnce() {
    assertThat(relax().sent(Message.LeaseRequest.class))
        .hasSize(3)
        .extracting(Message.LeaseRequest::terms)
        .containsOnly(Optional.of(new Message.LeaseTerms(TTL, Node.revision(12))));

    node.hears(granted(Node.A)).hears(granted(Node.W));

    assertThat(node.of(AgentEffect.Arm.class))
        .containsExactly(
            new AgentEffect.Arm(Node.T1, node.now.plus(Profile.RELAXED.lease().guardAfter())));
  }

  /** The clock stands still here, so the old and the new round have the same number. */
  @Test
  void grantsOfTheFormerTtlDoNotCount() {
    Message.LeaseAck late = node.ack(Node.B);
    node.hears(node.ack(Node.A));

    relax().hears(granted(Node.W));
    assertThat(node.of(AgentEffect.Arm.class)).isEmpty();
    assertThat(node.hears(late).of(AgentEffect.Arm.class)).isEmpty();
  }

  private Node relax() {
    node.ttl = Optional.of(Node.LEASE.ttl());
    node.profile =
        Optional.of(new ProfileOrder(ProfileName.RELAXED, Node.revision(12), Node.LEASE.ttl()));
    return node.told(12, Node.serve(Node.T1));
  }

  private Message.LeaseAck granted(NodeId voter) {
    Message.LeaseAck plain = node.ack(voter);
    return new Message.LeaseAck(
        plain.token(),
        plain.session(),
        plain.round(),
        plain.voter(),
        plain.votersSince(),
        Optional.of(TTL),
        Optional.empty());
  }
}
