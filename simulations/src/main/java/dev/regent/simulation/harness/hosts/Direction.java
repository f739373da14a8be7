package dev.regent.simulation.harness.hosts;

import java.util.Comparator;
import java.util.List;

/** One direction of the link between two hosts. */
public record Direction(String from, String to) implements Comparable<Direction> {
  private static final Comparator<Direction> ORDER =
      Comparator.comparing(Direction::from).thenComparing(Direction::to);

  public static List<Direction> both(String one, String other) {
    return List.of(new Direction(one, other), new Direction(other, one));
  }

  @Override
  public int compareTo(Direction other) {
    return ORDER.compare(this, other);
  }
}
