package dev.regent.controller.http.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LargeAnswersTest {
  private final LargeAnswers answers = new LargeAnswers();
  private final List<Integer> closed = new ArrayList<>();
  private final List<Runnable> connections =
      IntStream.range(0, 10).<Runnable>mapToObj(one -> () -> closed.add(one)).toList();

  @Test
  void theOldestAnswersMakeRoom() {
    connections.forEach(one -> answers.add(one, LargeAnswers.MAX_BYTES / 8));

    assertThat(closed).containsExactly(0, 1);
  }

  @Test
  void fourClientsGetAnAnswerOfAnySizeAgainAndAgain() {
    for (int round = 0; round < 3; round++) {
      connections.subList(0, 4).forEach(one -> answers.add(one, 10L * LargeAnswers.MAX_BYTES));
    }
    connections.subList(4, 10).forEach(one -> answers.add(one, LargeAnswers.SMALL_BYTES));
    answers.closed(connections.getFirst());
    answers.add(connections.getLast(), LargeAnswers.MAX_BYTES);

    assertThat(closed).isEmpty();
  }
}
