package dev.regent.agent.service.pooler.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.pooler.PoolerVerdict;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class E4PortOutageTest {
  private static final Duration STEP = Duration.ofMillis(100);
  private static final Contact MEMBER = contact(true, false);
  private static final Contact ALONE = contact(false, false);

  private PortOutage outage = PortOutage.NONE;
  private MonotonicTime now = MonotonicTime.ZERO;

  @Test
  void aPortWithAServerAlwaysServesAndOneThatAwaitsAFailoverNeverCloses() {
    Random random = new Random(4);
    int closures = 0;
    for (int i = 0; i < 5000; i++) {
      boolean hasServer = random.nextInt(3) == 0;
      Contact contact = contact(random.nextBoolean(), random.nextBoolean());
      boolean wasClosed = outage.isClosed();

      PoolerVerdict verdict = after(100 + random.nextInt(12_000), hasServer, contact);

      assertThat(verdict == PoolerVerdict.SERVING).isEqualTo(hasServer);
      assertThat(outage.isClosed() && verdict.takesClients()).isFalse();
      if (outage.isClosed() && !wasClosed) {
        assertThat(contact).isNotEqualTo(MEMBER);
        closures++;
      }
    }
    assertThat(closures).isGreaterThan(100);
  }

  @Test
  void aClosedPortNamesItsCurrentCauseAndReopensOnlyWithAServer() {
    assertThat(after(100, true, MEMBER)).isEqualTo(PoolerVerdict.SERVING);
    assertThat(after(2400, false, ALONE)).isEqualTo(PoolerVerdict.WAITING);
    assertThat(after(100, false, ALONE)).isEqualTo(PoolerVerdict.CUT_OFF);
    assertThat(after(100, false, contact(true, true))).isEqualTo(PoolerVerdict.PRIMARY_UNREACHABLE);
    assertThat(after(100, false, MEMBER)).isEqualTo(PoolerVerdict.NO_PRIMARY);
    assertThat(after(100, true, ALONE)).isEqualTo(PoolerVerdict.SERVING);
  }

  @Test
  void oneLostProbeClosesNothing() {
    assertThat(after(60_000, true, ALONE)).isEqualTo(PoolerVerdict.SERVING);
    assertThat(after(400, false, ALONE)).isEqualTo(PoolerVerdict.WAITING);
  }

  @Test
  void aNewDaemonHasTimeToFindTheOthers() {
    assertThat(after(12_000, false, contact(false, true))).isEqualTo(PoolerVerdict.WAITING);
    assertThat(after(1000, false, contact(false, true))).isEqualTo(PoolerVerdict.CUT_OFF);
  }

  @Test
  void aFreezeOfTheDaemonDoesNotCountAsAnOutage() {
    assertThat(after(100, true, MEMBER)).isEqualTo(PoolerVerdict.SERVING);
    now = now.plus(Duration.ofMinutes(5));
    assertThat(after(1000, false, contact(false, true))).isEqualTo(PoolerVerdict.WAITING);
  }

  @Test
  void aClusterWithoutAPrimaryFailsTheCheckAfterAMinuteButClosesNothing() {
    assertThat(after(60_000, false, MEMBER)).isEqualTo(PoolerVerdict.WAITING);
    assertThat(after(100, false, MEMBER)).isEqualTo(PoolerVerdict.NO_PRIMARY);
    assertThat(outage.isClosed()).isFalse();
  }

  private PoolerVerdict after(long millis, boolean hasServer, Contact contact) {
    for (long step = millis / STEP.toMillis(); step > 0; step--) {
      now = now.plus(STEP);
      outage = outage.next(hasServer, contact, now);
    }
    return outage.verdict(now);
  }

  private static Contact contact(boolean hasMajority, boolean missesPrimary) {
    return new Contact(hasMajority, missesPrimary, Duration.ofMillis(2400), Duration.ofSeconds(9));
  }
}
