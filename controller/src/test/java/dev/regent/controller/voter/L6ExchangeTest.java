package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.ledger.Genesis;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.Given;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("L6: one exchange of a formation, message by message")
class L6ExchangeTest {
  private static final Duration PATIENCE = Given.TIMEOUT.multipliedBy(2);

  @Test
  @DisplayName("L6: the first voter starts an exchange once it has a recent hello from all")
  void theFirstVoterStartsAnExchangeOnceItHasHeardAll() {
    VoterCluster cluster = silent();
    assertThat(asked(hello(cluster, Given.W, Given.A, 0))).isEmpty();
    List<Message.ConfirmVector> all = asked(hello(cluster, Given.W, Given.B, 7));
    assertThat(all).hasSize(3).allMatch(asked -> asked.exchange() == 8);
    assertThat(all.getFirst().vector())
        .containsExactly(Given.voter(Given.W), Given.voter(Given.A), Given.voter(Given.B));
  }

  @Test
  @DisplayName("L6: an exchange is not restarted before its timeout")
  void anExchangeIsNotStartedTwice() {
    VoterCluster cluster = silent();
    hello(cluster, Given.W, Given.A, 0);
    hello(cluster, Given.W, Given.B, 0);
    cluster.now = cluster.now.plus(PATIENCE).minus(Duration.ofMillis(1));
    assertThat(asked(hello(cluster, Given.W, Given.A, 0))).isEmpty();
    cluster.now = cluster.now.plus(Duration.ofMillis(1));
    assertThat(asked(hello(cluster, Given.W, Given.A, 0))).hasSize(3);
  }

  @Test
  @DisplayName("L6: a stale hello is ignored")
  void aStaleHelloIsIgnored() {
    VoterCluster cluster = silent();
    hello(cluster, Given.W, Given.A, 0);
    cluster.now = cluster.now.plus(PATIENCE).plus(Duration.ofMillis(1));
    assertThat(asked(hello(cluster, Given.W, Given.B, 0))).isEmpty();
    assertThat(asked(hello(cluster, Given.W, Given.A, 0))).hasSize(3);
  }

  @Test
  @DisplayName("L6: only the first voter starts an exchange")
  void onlyTheFirstVoterStartsAnExchange() {
    VoterCluster cluster = silent();
    hello(cluster, Given.A, Given.W, 0);
    assertThat(asked(hello(cluster, Given.A, Given.B, 0))).isEmpty();
  }

  @Test
  @DisplayName("L6: a hello with different shared settings is refused and reported")
  void otherSettingsAreRefused() {
    VoterCluster cluster = silent();
    hello(cluster, Given.W, Given.A, 0);
    VoterStep step =
        cluster.tell(
            Given.B,
            Given.W,
            new Message.Hello(
                Given.voter(Given.B).incarnation(),
                0,
                "other",
                "machine",
                Optional.empty(),
                Optional.empty()));
    assertThat(VoterCluster.sent(step)).isEmpty();
    assertThat(step.effects())
        .singleElement()
        .isInstanceOfSatisfying(
            Effect.Note.class, note -> assertThat(note.level()).isEqualTo(Effect.Level.ERROR));
    assertThat(step.next().observations().hellos()).doesNotContainKey(Given.B);
  }

  @Test
  @DisplayName("L6: each voter of the vector counts once, and no other node counts")
  void eachVoterCountsOnce() {
    VoterCluster cluster = silent();
    hello(cluster, Given.W, Given.A, 0);
    Message.ConfirmVector asked = asked(hello(cluster, Given.W, Given.B, 0)).getFirst();
    cluster.tell(Given.W, Given.W, asked);
    assertThat(confirms(cluster, asked, Given.voter(Given.W))).isFalse();
    assertThat(confirms(cluster, asked, Given.voter(Given.A))).isFalse();
    assertThat(confirms(cluster, asked, Given.voter(Given.A))).isFalse();
    assertThat(confirms(cluster, asked, Given.successor(Given.B))).isFalse();
    assertThat(confirms(cluster, asked, Given.voter(Given.B))).isTrue();
    assertThat(cluster.of(Given.W).formation().orElseThrow().confirmed()).hasSize(3);
  }

  @Test
  @DisplayName("L6: the genesis is sent to all other voters when the last one has confirmed")
  void theGenesisGoesToAll() {
    VoterCluster cluster = silent();
    hello(cluster, Given.W, Given.A, 0);
    Message.ConfirmVector asked = asked(hello(cluster, Given.W, Given.B, 0)).getFirst();
    cluster.tell(Given.W, Given.W, asked);
    confirms(cluster, asked, Given.voter(Given.W));
    confirms(cluster, asked, Given.voter(Given.A));
    VoterStep last =
        cluster.tell(
            Given.B,
            Given.W,
            new Message.VectorConfirmed(asked.exchange(), asked.vector(), Given.voter(Given.B)));
    Entry genesis =
        Genesis.of(asked.vector(), "hash", ProtectionMode.AVAILABILITY, Given.LEASE.ttl());
    assertThat(VoterCluster.sent(last))
        .containsExactly(
            new Message.Form(asked.exchange(), genesis),
            new Message.Form(asked.exchange(), genesis));
    assertThat(VoterCluster.sent(hello(cluster, Given.W, Given.B, 0)))
        .as("who is late gets it once more")
        .containsExactly(new Message.Form(0, genesis));
  }

  @Test
  @DisplayName("L6: a node that does not vote repeats its hello every half election timeout")
  void helloIsRepeated() {
    VoterCluster cluster = silent();
    cluster.now = VoterRules.nextWake(cluster.of(Given.B));
    VoterStep first = cluster.give(Given.B, new VoterInput.Wake());
    assertThat(VoterCluster.sent(first)).hasSize(2).allMatch(Message.Hello.class::isInstance);
    assertThat(VoterCluster.sent(cluster.give(Given.B, new VoterInput.Wake()))).isEmpty();
    assertThat(VoterRules.nextWake(cluster.of(Given.B)))
        .isEqualTo(cluster.now.plus(Given.TIMEOUT.dividedBy(2)));
  }

  @Test
  @DisplayName("L6: a voter sends no hello")
  void aVoterSaysNoHello() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.steps.clear();
    cluster.run(Duration.ofSeconds(2));
    cluster.restart(Given.B);
    assertThat(cluster.steps)
        .noneMatch(
            step -> VoterCluster.sent(step).stream().anyMatch(Message.Hello.class::isInstance));
  }

  @Test
  @DisplayName("L6: an exchange that was not answered is followed by another, without a new hello")
  void anUnansweredExchangeIsFollowedByAnother() {
    VoterCluster cluster = silent();
    hello(cluster, Given.W, Given.A, 0);
    assertThat(asked(hello(cluster, Given.W, Given.B, 0)).getFirst().exchange()).isEqualTo(1);
    cluster.now = cluster.now.plus(PATIENCE).minus(Duration.ofMillis(1));
    hello(cluster, Given.W, Given.A, 5);
    hello(cluster, Given.W, Given.B, 0);
    cluster.now = cluster.now.plus(Duration.ofMillis(1));
    List<Message.ConfirmVector> next = asked(cluster.give(Given.W, new VoterInput.Wake()));
    assertThat(next).hasSize(3).allMatch(asked -> asked.exchange() == 6);
  }

  @Test
  @DisplayName("L6: a confirmation of the same vector in another exchange does not count")
  void aConfirmationOfAnotherExchangeIsIgnored() {
    VoterCluster cluster = silent();
    hello(cluster, Given.W, Given.A, 0);
    Message.ConfirmVector asked = asked(hello(cluster, Given.W, Given.B, 0)).getFirst();
    cluster.tell(
        Given.A,
        Given.W,
        new Message.VectorConfirmed(asked.exchange() + 1, asked.vector(), Given.voter(Given.A)));
    assertThat(cluster.of(Given.W).formation().orElseThrow().confirmed()).isEmpty();
  }

  @Test
  @DisplayName("L6: a formed voter answers a hello with no entry other than the genesis")
  void onlyTheGenesisIsSent() {
    VoterCluster cluster = VoterCluster.formed();
    assertThat(cluster.of(Given.W).replica().acceptedRevision()).isNotEqualTo(Genesis.REVISION);
    assertThat(VoterCluster.sent(hello(cluster, Given.W, Given.B, 0)))
        .noneMatch(Message.Form.class::isInstance);
  }

  @Test
  @DisplayName("L6: a learner answers each heartbeat with a hello, and a voter does not")
  void aLearnerSaysHelloAtABeat() {
    VoterCluster cluster = VoterCluster.formed();
    cluster.cut(envelope -> true);
    cluster.start(Given.B, Replica.blank(Given.B), Given.successor(Given.B).incarnation());
    cluster.deliver();
    var leading = cluster.leading(Given.W);
    Message beat =
        new Message.Beat(leading.term(), leading.committed().revision(), 1, Optional.empty());
    assertThat(VoterCluster.sent(cluster.tell(Given.W, Given.B, beat)))
        .filteredOn(Message.Hello.class::isInstance)
        .singleElement()
        .isInstanceOfSatisfying(
            Message.Hello.class,
            hello ->
                assertThat(hello.incarnation()).isEqualTo(Given.successor(Given.B).incarnation()));
    assertThat(VoterCluster.sent(cluster.tell(Given.W, Given.A, beat)))
        .noneMatch(Message.Hello.class::isInstance);
    cluster.voters.put(
        Given.B,
        VoterRules.initial(VoterCluster.setup(Given.B), Replica.blank(Given.B), cluster.now));
    assertThat(VoterCluster.sent(cluster.tell(Given.W, Given.B, beat)))
        .as("it has no incarnation yet")
        .isEmpty();
  }

  private static VoterCluster silent() {
    VoterCluster cluster = VoterCluster.blank();
    cluster.cut(envelope -> true);
    cluster.deliver();
    return cluster;
  }

  private static VoterStep hello(VoterCluster cluster, NodeId to, NodeId from, long lastExchange) {
    return cluster.tell(
        from,
        to,
        new Message.Hello(
            Given.voter(from).incarnation(),
            lastExchange,
            "hash",
            "machine of " + from,
            Optional.empty(),
            Optional.empty()));
  }

  private static boolean confirms(
      VoterCluster cluster, Message.ConfirmVector asked, dev.regent.protocol.Voter voter) {
    cluster.tell(
        voter.node(),
        Given.W,
        new Message.VectorConfirmed(asked.exchange(), asked.vector(), voter));
    return cluster.of(Given.W).replica().isFormed();
  }

  private static List<Message.ConfirmVector> asked(VoterStep step) {
    return VoterCluster.sent(step).stream()
        .filter(Message.ConfirmVector.class::isInstance)
        .map(Message.ConfirmVector.class::cast)
        .toList();
  }
}
