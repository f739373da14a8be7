package dev.regent.controller.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.Given;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Round;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("V1 to V4, V6: when a voter grants, renews and frees the lease")
class V1SlotTest {
  private static final Duration TTL = Given.LEASE.ttl();
  private static final MonotonicTime LATER = Given.NOW.plus(Duration.ofSeconds(1));
  private static final LeaseSlot HELD_BY_T1 = new LeaseSlot.Held(Given.T1, Given.ON_A, LATER);
  private static final LeaseSlot.Held GIVEN_T2 =
      new LeaseSlot.Held(Given.T2, Given.ON_B, Given.NOW.plus(TTL));
  private static final DatabaseState GRANTED_T2 = Given.state(Given.granted());

  @Test
  @DisplayName("V1: a voter with a free grant gives the lease for one TTL")
  void aFreeGrantIsGivenForOneTtl() {
    assertThat(request(new LeaseSlot.Empty(), GRANTED_T2, Given.T2, Given.ON_B))
        .isEqualTo(new LeaseRules.Verdict.Given(GIVEN_T2));
  }

  @Test
  @DisplayName("V1: the lease is refused until the grant of another token has expired")
  void aGrantIsRefusedWhileAnotherTokenHoldsIt() {
    assertThat(request(HELD_BY_T1, GRANTED_T2, Given.T2, Given.ON_B))
        .isEqualTo(refused(LeaseRules.Refusal.SLOT_TAKEN));
    LeaseSlot expired = new LeaseSlot.Held(Given.T1, Given.ON_A, Given.NOW);
    assertThat(request(expired, GRANTED_T2, Given.T2, Given.ON_B))
        .isEqualTo(new LeaseRules.Verdict.Given(GIVEN_T2));
  }

  @Test
  @DisplayName("V1: the token that holds the grant renews it")
  void theHolderRenews() {
    LeaseSlot own = new LeaseSlot.Held(Given.T2, Given.ON_B, LATER);
    assertThat(request(own, GRANTED_T2, Given.T2, Given.ON_B))
        .isEqualTo(new LeaseRules.Verdict.Given(GIVEN_T2));
  }

  @Test
  @DisplayName("V1: the grant of a token whose node is confirmed as fenced is free at once")
  void aFencedTokensGrantIsFreeAtOnce() {
    Phase fenced =
        new Phase.Granted(
            Given.T2, Given.ON_B, Given.TL3, false, Optional.of(Given.T1), Optional.empty());
    assertThat(request(HELD_BY_T1, Given.state(fenced), Given.T2, Given.ON_B))
        .isEqualTo(new LeaseRules.Verdict.Given(GIVEN_T2));
    LeaseSlot unknown = new LeaseSlot.Unknown(LATER);
    assertThat(request(unknown, Given.state(fenced), Given.T2, Given.ON_B))
        .isEqualTo(refused(LeaseRules.Refusal.SLOT_TAKEN));
  }

  @Test
  @DisplayName("V2: only the token, node and session in the accepted state get a grant")
  void onlyTheHolderThatTheStateNamesGetsAGrant() {
    LeaseSlot empty = new LeaseSlot.Empty();
    assertThat(request(empty, GRANTED_T2, Given.T1, Given.ON_B))
        .isEqualTo(refused(LeaseRules.Refusal.NOT_GRANTED));
    assertThat(request(empty, GRANTED_T2, Given.T2, Given.ON_A))
        .isEqualTo(refused(LeaseRules.Refusal.NOT_GRANTED));
    assertThat(request(empty, GRANTED_T2, Given.T2, Given.next(Given.ON_B)))
        .isEqualTo(refused(LeaseRules.Refusal.NOT_GRANTED));
  }

  @Test
  @DisplayName("V2: no lease is granted if the state names no token")
  void noLeaseIsGrantedUnlessTheStateNamesAHolder() {
    for (Phase phase : Given.phases()) {
      boolean given =
          request(new LeaseSlot.Empty(), Given.state(phase), Given.T1, Given.ON_A)
              instanceof LeaseRules.Verdict.Given;
      assertThat(given).isEqualTo(phase.leasable().equals(Optional.of(Given.T1)));
    }
  }

  @Test
  @DisplayName("V2, V6: a node outside the voter set neither grants nor renews a lease")
  void aNodeWithoutAVoteGrantsNothing() {
    assertThat(
            LeaseRules.request(HELD_BY_T1, asking(Given.T1, Given.ON_A), Optional.empty(), clock()))
        .isEqualTo(refused(LeaseRules.Refusal.NOT_A_VOTER));
  }

  @Test
  @DisplayName("V3: after a restart the grant counts as taken for one maximum TTL")
  void afterARestartTheGrantCountsAsTaken() {
    LeaseSlot unknown = LeaseSlot.afterRestart(Given.NOW, TTL);
    assertThat(request(unknown, GRANTED_T2, Given.T2, Given.ON_B))
        .isEqualTo(refused(LeaseRules.Refusal.SLOT_TAKEN));
    assertThat(unknown.isFree(Given.NOW.plus(TTL).minus(Duration.ofNanos(1)))).isFalse();
    assertThat(unknown.isFree(Given.NOW.plus(TTL))).isTrue();
  }

  @Test
  @DisplayName("V4: the holder's session, or a later one of its node, releases the grant")
  void theHolderReleases() {
    assertThat(release(HELD_BY_T1, Given.T1, Given.ON_A)).isEqualTo(new LeaseSlot.Empty());
    assertThat(release(HELD_BY_T1, Given.T1, Given.next(Given.ON_A)))
        .isEqualTo(new LeaseSlot.Empty());
  }

  @Test
  @DisplayName("V4: a release by another node or for another token frees no grant (trace 3)")
  void onlyTheHolderCanReleaseAGrant() {
    assertThat(release(HELD_BY_T1, Given.T2, Given.ON_A)).isEqualTo(HELD_BY_T1);
    assertThat(release(HELD_BY_T1, Given.T1, Given.ON_B)).isEqualTo(HELD_BY_T1);
    assertThat(release(HELD_BY_T1, Given.T1, new Session(Given.A, 3, 1))).isEqualTo(HELD_BY_T1);
    LeaseSlot unknown = new LeaseSlot.Unknown(LATER);
    assertThat(release(unknown, Given.T1, Given.ON_A)).isEqualTo(unknown);
  }

  @Test
  @DisplayName("V6: a revocation stops renewals, but does not shorten the grant")
  void aRevocationStopsRenewals() {
    assertThat(request(HELD_BY_T1, Given.state(Given.revoked()), Given.T1, Given.ON_A))
        .isEqualTo(refused(LeaseRules.Refusal.NOT_GRANTED));
    assertThat(HELD_BY_T1.isFree(LATER.minus(Duration.ofNanos(1)))).isFalse();
  }

  @Test
  @DisplayName("R2: a grant reports its remaining time, and none once it is free")
  void aGrantReportsItsRemainingTime() {
    assertThat(HELD_BY_T1.remaining(Given.NOW)).isEqualTo(Duration.ofSeconds(1));
    assertThat(new LeaseSlot.Unknown(LATER).remaining(Given.NOW)).isEqualTo(Duration.ofSeconds(1));
    assertThat(HELD_BY_T1.remaining(LATER)).isZero();
    assertThat(HELD_BY_T1.remaining(LATER.plus(TTL))).isZero();
    assertThat(new LeaseSlot.Empty().remaining(Given.NOW)).isZero();
  }

  private static LeaseRules.Verdict request(
      LeaseSlot slot, DatabaseState state, Token token, Session session) {
    return LeaseRules.request(slot, asking(token, session), Optional.of(state), clock());
  }

  private static Message.LeaseRequest asking(Token token, Session session) {
    return new Message.LeaseRequest(token, session, new Round(1));
  }

  private static LeaseSlot release(LeaseSlot slot, Token token, Session session) {
    return LeaseRules.release(slot, new Message.Release(token, session, new Round(1)));
  }

  private static LeaseRules.Clock clock() {
    return new LeaseRules.Clock(Given.NOW, TTL);
  }

  private static LeaseRules.Verdict refused(LeaseRules.Refusal why) {
    return new LeaseRules.Verdict.Refused(why);
  }
}
