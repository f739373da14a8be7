package dev.regent.simulation.page;

import dev.regent.simulation.scenario.NodeSnapshot;
import dev.regent.simulation.scenario.Recording;
import dev.regent.simulation.scenario.Recording.Span;
import dev.regent.simulation.world.base.Nanos;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the most important periods of a run, which a reader should see first. */
final class Headline {
  /**
   * The longest gap between acknowledged writes that does not count as an outage, because a slow
   * disk can cause it.
   */
  private static final long UNNOTICED = 500 * Nanos.MILLI;

  private Headline() {}

  static boolean isNoticed(Span outage) {
    return outage.length() > UNNOTICED;
  }

  /** Returns the periods in which clients could commit on two nodes at once. */
  static List<Span> bothWritable(Recording recording) {
    return recording.spans(moment -> writable(recording, moment) > 1);
  }

  /** Returns the periods in which clients could commit on this node and on another one. */
  static List<Span> bothWritable(Recording recording, String node) {
    return recording.spans(moment ->
        moment.of(node).part() == NodeSnapshot.Part.PRIMARY && writable(recording, moment) > 1);
  }

  private static long writable(Recording recording, Recording.Moment moment) {
    return recording.nodes().stream()
        .filter(node -> moment.of(node).part() == NodeSnapshot.Part.PRIMARY)
        .count();
  }

  static long bothWritableFor(Recording recording) {
    return bothWritable(recording).stream().mapToLong(Span::length).sum();
  }

  /** Returns the longest period with two writable nodes, or else the longest outage. */
  static Span moment(List<Recording> runs) {
    return longest(runs.stream().flatMap(run -> bothWritable(run).stream()))
        .or(() -> longest(runs.stream().map(Recording::longestSilence)))
        .orElse(new Span(0, 0));
  }

  private static Optional<Span> longest(Stream<Span> spans) {
    return spans.max(Comparator.comparingLong(Span::length));
  }
}
