package dev.regent.protocol;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The configured name of a node, which is also its {@code application_name} in PostgreSQL. */
public record NodeId(String name) implements Comparable<NodeId> {
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,39}");

  public NodeId {
    Invariants.requireForm(NAME, name, "node name");
  }

  /** Returns the name for use in a replication slot: lowercase letters, digits and underscores. */
  public String slotPart() {
    return name.toLowerCase(Locale.ROOT).replace('-', '_');
  }

  /** Returns the nodes sorted by name, without duplicates. */
  static List<NodeId> sorted(List<NodeId> nodes) {
    for (int i = 1; i < nodes.size(); i++) {
      if (nodes.get(i - 1).compareTo(nodes.get(i)) >= 0) {
        return nodes.stream().sorted().distinct().toList();
      }
    }
    return List.copyOf(nodes);
  }

  @Override
  public int compareTo(NodeId other) {
    return name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return name;
  }
}
