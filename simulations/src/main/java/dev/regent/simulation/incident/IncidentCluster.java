package dev.regent.simulation.incident;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.world.WorldSettings;
import dev.regent.simulation.world.node.Fidelity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The simulator's settings for replaying the history of a real cluster. That history is a list of
 * ledger events, called transitions.
 *
 * @param assumed the assumptions about what the history does not say, as sentences
 */
record IncidentCluster(WorldSettings settings, List<String> assumed) {
  private static final long WRITES_EACH_MILLIS = 20;

  IncidentCluster {
    assumed = List.copyOf(assumed);
  }

  /** Takes the settings from the history, or infers them from its transitions if it has none. */
  static IncidentCluster of(String file, Dump dump) throws BadDump {
    List<String> assumed = new ArrayList<>();
    Dump.Cluster cluster = dump.cluster().orElseGet(() -> shown(dump, assumed));
    int voters = cluster.dataNodes().size() + cluster.witnesses().size();
    if (cluster.dataNodes().isEmpty() || (voters != 3 && voters != 5)) {
      throw new BadDump(
          file,
          "cell",
          "%d data nodes and %d witnesses; expected 3 or 5 nodes together, as the simulator has"
              .formatted(cluster.dataNodes().size(), cluster.witnesses().size()));
    }
    WorldSettings settings =
        new WorldSettings(
            1,
            nodes(cluster.dataNodes()),
            nodes(cluster.witnesses()),
            mode(cluster.mode()),
            Math.max(1, cluster.confirmations()),
            profile(cluster.suspectTimeMs(), assumed),
            true,
            WRITES_EACH_MILLIS,
            List.of(),
            List.of(),
            Fidelity.CORE,
            false,
            Collections.emptySortedMap());
    return new IncidentCluster(settings, assumed);
  }

  /** Infers the cluster from the transitions, because older versions do not export it. */
  private static Dump.Cluster shown(Dump dump, List<String> assumed) {
    SortedSet<String> data = new TreeSet<>();
    SortedSet<String> all = new TreeSet<>();
    boolean synchronous = false;
    int confirmations = 1;
    for (Transition each : dump.transitions()) {
      TransitionWords words = new TransitionWords(each);
      boolean votesOnly =
          each.what() == TransitionKind.LEADER_ELECTED
              || each.what() == TransitionKind.VOTER_REPLACED;
      SortedSet<String> shownAs = votesOnly ? all : data;
      each.node().ifPresent(node -> shownAs.add(node));
      data.addAll(words.considered());
      words.members().ifPresent(members -> data.addAll(members));
      all.addAll(words.founders());
      synchronous |= words.members().filter(it -> !it.isEmpty()).isPresent();
      confirmations = Math.max(confirmations, words.confirmations());
    }
    all.addAll(data);
    List<String> witnesses = new ArrayList<>(all);
    witnesses.removeAll(data);
    assumed.add(
        "the history lacks its cluster; its transitions mention data nodes %s, witnesses %s"
            .formatted(list(data), list(witnesses)));
    for (int i = 1; (data.size() + witnesses.size()) % 2 == 0 || all.size() < 3; i++) {
      String extra = "witness" + i;
      witnesses.add(extra);
      all.add(extra);
      assumed.add("%s is not in the history, and was added to make 3 or 5 voters".formatted(extra));
    }
    ProtectionMode mode = synchronous ? ProtectionMode.AVAILABILITY : ProtectionMode.PERFORMANCE;
    assumed.add("mode %s, judging by the synchronous standbys".formatted(text(mode)));
    return new Dump.Cluster(
        List.copyOf(data),
        witnesses,
        text(mode),
        confirmations,
        Profile.DEFAULT.lease().suspectTime().toMillis());
  }

  private static Profile profile(long suspectTimeMs, List<String> assumed) {
    boolean isFast =
        Math.abs(suspectTimeMs - Profile.FAST.lease().suspectTime().toMillis())
            < Math.abs(suspectTimeMs - Profile.DEFAULT.lease().suspectTime().toMillis());
    Profile profile = isFast ? Profile.FAST : Profile.DEFAULT;
    long own = profile.lease().suspectTime().toMillis();
    if (own != suspectTimeMs) {
      assumed.add(
          "suspect time %d ms instead of the cluster's %d ms: scenarios have two profiles"
              .formatted(own, suspectTimeMs));
    }
    return profile;
  }

  private static ProtectionMode mode(String text) {
    return Arrays.stream(ProtectionMode.values())
        .filter(mode -> text(mode).equals(text))
        .findFirst()
        .orElseThrow();
  }

  private static String text(ProtectionMode mode) {
    return mode.name().toLowerCase(Locale.ROOT);
  }

  private static List<NodeId> nodes(List<String> names) {
    return names.stream().sorted().map(NodeId::new).toList();
  }

  private static String list(Collection<String> names) {
    return names.isEmpty() ? "none" : String.join(", ", names);
  }

  /**
   * Returns the first primary of the replay: the node that initializes the database cluster when
   * all data nodes are empty.
   */
  String first() {
    return settings.dataNodes().getFirst().name();
  }

  /** Returns all nodes in their order of preference as leader, with the witnesses first. */
  List<String> order() {
    return Stream.concat(settings.witnesses().stream(), settings.dataNodes().stream())
        .map(NodeId::name)
        .toList();
  }
}
