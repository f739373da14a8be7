package dev.regent.simulation.lab;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.hosts.ClusterShape;
import dev.regent.simulation.script.ZoneLayout;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the options of {@code regent lab} that describe its cluster. */
final class ShapeOptions {
  private static final List<NodeId> DATA_NODES =
      Stream.of("a", "b", "c", "d", "e").map(NodeId::new).toList();

  private ShapeOptions() {}

  static Profile profile(CommandWords words) throws CommandWords.Wrong {
    return Profile.named(words.text("--profile").orElse("default"))
        .orElseThrow(
            () -> new CommandWords.Wrong("--profile must be lan, fast, default or relaxed"));
  }

  static ClusterShape shape(CommandWords words) throws CommandWords.Wrong {
    Optional<ClusterShape> inZones = inZones(words);
    if (inZones.isPresent()) {
      return inZones.get();
    }
    int data =
        switch (words.text("--data-nodes").orElse("2")) {
          case "2" -> 2;
          case "3" -> 3;
          default -> throw new CommandWords.Wrong("--data-nodes must be 2 or 3");
        };
    int spares = (int) words.between("--spares", 0, 0, DATA_NODES.size() - data);
    return new ClusterShape(
        DATA_NODES.subList(0, data),
        data == 2 ? List.of(new NodeId("w")) : List.of(),
        DATA_NODES.subList(data, data + spares),
        ClusterPlan.Terms.usual(profile(words)),
        ClusterShape.Disk.SHARED,
        ClusterShape.Zones.NONE);
  }

  /** Returns the cluster that {@code --layout} describes, or empty if that option is not given. */
  static Optional<ClusterShape> inZones(CommandWords words) throws CommandWords.Wrong {
    Optional<String> word = words.text("--layout");
    if (word.isEmpty()) {
      return Optional.empty();
    }
    if (words.has("--data-nodes") || words.has("--spares")) {
      throw new CommandWords.Wrong("--layout sets the nodes; leave out --data-nodes and --spares");
    }
    ZoneLayout layout =
        switch (word.get()) {
          case "1+1+witness" -> ZoneLayout.PAIR_AND_WITNESS;
          case "1+1+1" -> ZoneLayout.THREE_SINGLES;
          case "2+2+witness" -> ZoneLayout.TWO_PAIRS_AND_WITNESS;
          case "2+2+1" -> ZoneLayout.TWO_PAIRS_AND_SINGLE;
          default ->
              throw new CommandWords.Wrong(
                  "--layout must be 1+1+witness, 1+1+1, 2+2+witness or 2+2+1");
        };
    return Optional.of(ClusterShape.routed(layout, profile(words)));
  }
}
