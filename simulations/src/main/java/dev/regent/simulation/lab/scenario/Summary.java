package dev.regent.simulation.lab.scenario;

import dev.regent.simulation.scenario.NodeSnapshot;
import dev.regent.simulation.scenario.Recording;
import dev.regent.simulation.scenario.Recording.Span;
import java.time.Duration;
import java.util.List;

/**
 * The figures by which a simulated and a real run are compared.
 *
 * @param outageMs the longest time without an acknowledged write
 * @param twoWritableMs the longest time in which two nodes were writable
 * @param lost the number of missing acknowledged writes, or -1 if they could not be checked
 * @param vip the node that held the VIP at the end, named by the role that it had at the start, or
 *     "nobody"
 */
public record Summary(long outageMs, long twoWritableMs, int lost, String vip) {
  private static final String NOBODY = "nobody";

  static Summary of(Recording recording) {
    return new Summary(
        Duration.ofNanos(recording.longestSilence().length()).toMillis(),
        twoWritable(recording),
        recording.lost(),
        vip(recording));
  }

  /**
   * Summarizes a real run. The time with two writable nodes is the longer of what the node probes
   * saw and what the acknowledged commits prove.
   */
  static Summary of(LabOutcome outcome) {
    Summary seen = of(outcome.recording());
    return new Summary(
        seen.outageMs(),
        Math.max(seen.twoWritableMs(), outcome.measures().dualWritable().toMillis()),
        outcome.measures().lost(),
        seen.vip());
  }

  private static long twoWritable(Recording recording) {
    long longest =
        recording
            .spans(moment ->
                recording.nodes().stream()
                        .filter(node -> moment.of(node).part() == NodeSnapshot.Part.PRIMARY)
                        .count()
                    > 1)
            .stream()
            .mapToLong(Span::length)
            .max()
            .orElse(0);
    return Duration.ofNanos(longest).toMillis();
  }

  private static String vip(Recording recording) {
    List<String> holders =
        recording.nodes().stream()
            .filter(node -> recording.look(node, recording.end()).vip())
            .map(node -> role(recording, node))
            .toList();
    return holders.isEmpty() ? NOBODY : String.join(" and ", holders);
  }

  private static String role(Recording recording, String node) {
    return recording.cast().entrySet().stream()
        .filter(each -> each.getValue().equals(node) && !each.getKey().equals("leader"))
        .map(each -> each.getKey())
        .findFirst()
        .orElse(node);
  }
}
