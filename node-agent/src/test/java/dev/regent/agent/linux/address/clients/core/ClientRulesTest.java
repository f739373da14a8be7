package dev.regent.agent.linux.address.clients.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClientRulesTest {
  private static final byte[] SERVER = {10, 0, 0, 100};
  private static final byte[] CLIENT = {10, 0, 0, -56};
  private static final KnownClients NONE = KnownClients.none(SERVER.length);
  private static final MonotonicTime START = MonotonicTime.ZERO;

  @Test
  void aClosedConnectionIsForgottenAfterTwoGenerations() {
    KnownClients known = NONE.with(7, from(1, 65_535)).with(-3, from(1));
    assertThat(ports(known)).containsExactly(1, 65_535);

    assertThat(ports(known.with(5, from(1, 2)))).containsExactly(1, 2);
    assertThat(ports(known.with(5, from()).with(6, from()))).isEmpty();
  }

  @Test
  void aLateMessageJoinsItsOwnGeneration() {
    KnownClients known = NONE.with(1, from(1)).with(2, from(2)).with(1, from(3));

    assertThat(ports(known)).containsExactly(1, 2, 3);
    assertThat(ports(known.with(3, from()))).containsExactly(2);
  }

  @Test
  void theHolderAndTheReceiverBoundTheList() {
    var list = new Connections.Builder(SERVER);
    IntStream.range(0, Connections.MOST + 5).forEach(port -> list.add(CLIENT, port, 5432));
    Connections full = list.build();

    assertThat(full.size()).isEqualTo(Connections.MOST);
    assertThat(list.omitted()).isEqualTo(5);
    KnownClients known = NONE.with(1, full).with(1, full);
    assertThat(known.generations().getFirst().size()).isEqualTo(KnownClients.MOST_IN_GENERATION);
    assertThat(known.with(1, full)).isEqualTo(known);
  }

  @Test
  void aClientOnTheHolderItselfIsNotListed() {
    var list = new Connections.Builder(SERVER);
    list.add(SERVER, 40_000, 5432);

    assertThat(list.build().size()).isZero();
  }

  @Test
  void nothingIsSentWithoutKnownClients() {
    assertThat(Takeover.begin(NONE.with(1, from()), START)).isEmpty();
  }

  @Test
  void roundsBeginAtOnceAndEnd() {
    List<Long> times = new ArrayList<>();
    Optional<Takeover> next = Takeover.begin(NONE.with(1, from(1)), START);
    for (; next.isPresent(); next = next.get().afterRound(next.get().due())) {
      times.add(next.get().due().since(START).toMillis());
    }

    assertThat(times).containsExactly(0L, 600L, 1200L, 2400L, 4400L, 10_400L);
  }

  @Test
  void messagesWaitOnlyAboveTheBudget() {
    MessageBudget budget = new MessageBudget(START);
    MonotonicTime now = START;
    for (int sent = 0; sent < 100; sent++) {
      now = now.plus(MessageBudget.INTERVAL);
      budget = budget.spend(now);
      assertThat(budget.pause(now)).isZero();
    }
    MonotonicTime flood = now;
    for (int sent = 0; sent < 100; sent++) {
      budget = budget.spend(now);
      assertThat(budget.pause(now)).isBetween(Duration.ZERO, MessageBudget.INTERVAL);
      now = now.plus(budget.pause(now));
    }

    assertThat(now.since(flood)).isGreaterThan(MessageBudget.INTERVAL.multipliedBy(90));
  }

  private static Connections from(int... ports) {
    var list = new Connections.Builder(SERVER);
    IntStream.of(ports).forEach(port -> list.add(CLIENT, port, 5432));
    return list.build();
  }

  private static List<Integer> ports(KnownClients known) {
    Connections all = known.all();
    return IntStream.range(0, all.size()).mapToObj(all::clientPort).toList();
  }
}
