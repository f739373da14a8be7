package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.role.Given;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Round;
import dev.regent.protocol.Term;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("R1, V3: what a voter reports to its leader as time passes")
class R1SilenceTest {
  private static final Duration TTL = Given.LEASE.ttl();
  private static final Duration SUSPECT = Given.LEASE.suspectTime();

  @Test
  @DisplayName("V3: an expired grant is reported to the leader at once, and only once")
  void anExpiredGrantIsReportedToTheLeader() {
    VoterCluster cluster = voting();
    MonotonicTime end = cluster.now.plus(TTL);
    cluster.now = end.minus(Duration.ofMillis(1));
    beat(cluster);
    assertThat(told(cluster)).isEmpty();
    assertThat(VoterRules.nextWake(cluster.of(Given.B))).isEqualTo(end);
    cluster.now = end;
    assertThat(told(cluster)).singleElement().matches(reply -> reply.slot().free());
    assertThat(cluster.of(Given.B).slot()).isEqualTo(new LeaseSlot.Empty());
    assertThat(told(cluster)).isEmpty();
  }

  @Test
  @DisplayName("R1: silence is reported once, after the suspect time, if the voter has an opinion")
  void silenceIsReportedOnce() {
    VoterCluster cluster = voting();
    MonotonicTime opinion = cluster.now.plus(TTL).plus(SUSPECT);
    cluster.now = opinion.minus(Duration.ofMillis(1));
    beat(cluster);
    told(cluster);
    assertThat(told(cluster)).isEmpty();
    assertThat(VoterRules.nextWake(cluster.of(Given.B))).isEqualTo(opinion);
    cluster.now = opinion;
    assertThat(told(cluster))
        .singleElement()
        .matches(reply -> reply.slot().opinion() && reply.sequence() == 0)
        .matches(reply -> reply.slot().silentMillis() == TTL.plus(SUSPECT).toMillis());
    assertThat(told(cluster)).isEmpty();
    assertThat(cluster.of(Given.B).watch().told()).isTrue();
  }

  @Test
  @DisplayName("R1: silence is reported again one suspect time after a renewal")
  void silenceIsReportedAgainAfterARenewal() {
    VoterCluster cluster = voting();
    cluster.now = cluster.now.plus(TTL).plus(SUSPECT);
    beat(cluster);
    told(cluster);
    cluster.tell(Given.A, Given.B, new Message.LeaseRequest(Given.T1, Given.ON_A, new Round(1)));
    MonotonicTime renewed = cluster.now;
    assertThat(cluster.of(Given.B).watch().told()).isFalse();
    cluster.now = renewed.plus(SUSPECT).minus(Duration.ofMillis(1));
    beat(cluster);
    assertThat(told(cluster)).isEmpty();
    cluster.now = renewed.plus(SUSPECT);
    assertThat(told(cluster)).hasSize(1);
  }

  @Test
  @DisplayName("V4: a release is acknowledged, and reported to the leader at once")
  void aReleaseIsReportedToTheLeader() {
    VoterCluster cluster = voting();
    cluster.now = cluster.now.plus(TTL);
    beat(cluster);
    cluster.tell(Given.A, Given.B, new Message.LeaseRequest(Given.T1, Given.ON_A, new Round(1)));
    VoterStep step =
        cluster.tell(Given.A, Given.B, new Message.Release(Given.T1, Given.ON_A, new Round(2)));
    assertThat(VoterCluster.sent(step)).hasSize(2);
    assertThat(VoterCluster.sent(step).getFirst())
        .isEqualTo(
            new Message.ReleaseAck(
                Given.T1, Given.ON_A, new Round(2), cluster.of(Given.B).replica().signature()));
    assertThat(((Message.BeatReply) VoterCluster.sent(step).getLast()).slot().free()).isTrue();
  }

  @Test
  @DisplayName("V5: an ack and a refusal name the round that they answer")
  void anAnswerNamesItsRound() {
    VoterCluster cluster = voting();
    Message request = new Message.LeaseRequest(Given.T1, Given.ON_A, new Round(5));
    assertThat(VoterCluster.sent(cluster.tell(Given.A, Given.B, request)))
        .containsExactly(
            new Message.LeaseRefused(Given.T1, Given.ON_A, new Round(5), "SLOT_TAKEN"));
    cluster.now = cluster.now.plus(TTL);
    assertThat(VoterCluster.sent(cluster.tell(Given.A, Given.B, request)))
        .singleElement()
        .isInstanceOfSatisfying(
            Message.LeaseAck.class, ack -> assertThat(ack.round()).isEqualTo(new Round(5)));
  }

  /** b restarted, and had accepted that a is the primary under T1; w leads. */
  private static VoterCluster voting() {
    VoterCluster cluster = new VoterCluster();
    cluster.cut(envelope -> true);
    cluster.start(
        Given.B,
        V3OpinionTest.journal(Given.B, Given.primary()),
        Given.voter(Given.B).incarnation());
    cluster.voters.put(Given.W, cluster.of(Given.B));
    cluster.voters.put(Given.A, cluster.of(Given.B));
    return cluster;
  }

  private static void beat(VoterCluster cluster) {
    cluster.tell(
        Given.W, Given.B, new Message.Beat(new Term(3), Given.REVISION, 1, Optional.empty()));
  }

  private static List<Message.BeatReply> told(VoterCluster cluster) {
    return VoterCluster.sent(cluster.give(Given.B, new VoterInput.Wake())).stream()
        .filter(Message.BeatReply.class::isInstance)
        .map(Message.BeatReply.class::cast)
        .toList();
  }
}
