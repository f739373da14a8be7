package dev.regent.controller.actor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.actor.transport.Greetings;
import dev.regent.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GreetingsTest {
  @Test
  void aPeerIsGreetedUntilItIsHeard() {
    Greetings greetings = new Greetings(Clusters.three(), Clusters.W);
    List<NodeId> greeted = new ArrayList<>();

    assertThat(greetings.send(greeted::add)).isTrue();
    greetings.heard(Clusters.A);
    assertThat(greetings.send(greeted::add)).isTrue();
    greetings.heard(Clusters.B);
    assertThat(greetings.send(greeted::add)).isFalse();

    assertThat(greeted).containsExactlyInAnyOrder(Clusters.A, Clusters.B, Clusters.B);
  }
}
