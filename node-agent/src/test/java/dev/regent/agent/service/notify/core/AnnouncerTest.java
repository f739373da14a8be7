package dev.regent.agent.service.notify.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.notify.Announced;
import dev.regent.protocol.notify.Problem;
import dev.regent.protocol.text.MessageText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AnnouncerTest {
  private static final Announced NOTHING = Announced.nothing(7, new TimelineId(2));
  private static final Problem FULL = new Problem("disk-space", Optional.empty(), false);
  private static final Problem URGENT = new Problem("disk-space", Optional.empty(), true);

  private final List<Notification> sent = new ArrayList<>();
  private MonotonicTime now = MonotonicTime.ZERO;
  private Announcer announcer = Announcer.from("shop", NOTHING, now);

  private void seconds(int count, Problem... problems) {
    for (int second = 0; second < count; second++) {
      now = now.plus(Duration.ofSeconds(1));
      Announcer.Step step =
          announcer.see(
              Stream.of(problems).map(one -> new Announcer.Finding(one, "at " + now)).toList(),
              now);
      announcer = step.next();
      sent.addAll(step.messages());
    }
  }

  private String kinds() {
    return sent.stream().map(one -> MessageText.name(one.kind())).collect(Collectors.joining(" "));
  }

  @Test
  void onlyALastingChangeIsAnnounced() {
    seconds(2, FULL);
    seconds(9);
    assertThat(sent).isEmpty();
    seconds(4, FULL);
    seconds(2);
    seconds(60, FULL);
    seconds(4);
    assertThat(kinds()).isEqualTo("began ended");
  }

  @Test
  void flappingIsSummarized() {
    for (int flap = 0; flap < 100; flap++) {
      seconds(10, FULL);
      seconds(10);
    }
    assertThat(kinds()).isEqualTo("began ended began ended flapping");
    seconds(300);
    assertThat(kinds()).endsWith("flapping ended");
    assertThat(sent).map(Notification::id).doesNotHaveDuplicates();
  }

  @Test
  void aProblemThatGetsWorseIsNotCalledResolved() {
    seconds(9, FULL);
    seconds(9, URGENT);
    seconds(9, FULL);
    assertThat(sent).map(Notification::problem).containsExactly(FULL, URGENT);
  }

  @Test
  void theNextCoordinatorRepeatsOnlyWhatWasNotRecorded() {
    seconds(4, FULL);
    announcer = Announcer.from("shop", NOTHING, now);
    seconds(4, FULL);
    announcer = Announcer.from("shop", announcer.toRecord(new TreeMap<>()), now);
    seconds(9, FULL);
    seconds(4);
    seconds(4, FULL);
    assertThat(kinds()).isEqualTo("began began ended began");
    assertThat(sent.get(0).id())
        .isEqualTo(sent.get(1).id())
        .isEqualTo(sent.get(2).subject())
        .isNotEqualTo(sent.get(3).id());
  }

  @Test
  void aDeadReceiverLosesNothingAndHoldsNothingBack() {
    seconds(4, FULL);
    seconds(4);
    seconds(4, URGENT);
    Announced known = announcer.toRecord(new TreeMap<>(Map.of("dead", sent)));
    assertThat(Announcer.leftOver(known))
        .map(Notification::id)
        .isEqualTo(sent.stream().map(Notification::id).toList());
    announcer = Announcer.from("shop", known, now);
    seconds(4);
    assertThat(kinds()).isEqualTo("began ended began ended");
  }
}
