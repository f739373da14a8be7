package dev.regent.simulation.page;

import dev.regent.simulation.scenario.NodeSnapshot;
import dev.regent.simulation.scenario.Recording;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Explains the colors and shapes in the picture. */
final class Legend {
  private Legend() {}

  static String of(List<Panel> panels) {
    List<Recording> runs = panels.stream().map(Panel::recording).toList();
    SortedSet<NodeSnapshot.Part> parts =
        runs.stream()
            .flatMap(run -> run.changes().stream())
            .map(change -> change.look().part())
            .collect(Collectors.toCollection(TreeSet::new));
    StringBuilder html = new StringBuilder("<ul class=\"legend\">\n");
    for (NodeSnapshot.Part part : parts.reversed()) {
      item(html, "part " + part.name().toLowerCase(Locale.ROOT), meaning(part));
    }
    if (runs.stream().anyMatch(run -> !run.leases().isEmpty())) {
      item(html, "lease", "remaining lease: rises at each renewal; at zero the node may not write");
    }
    item(html, "vip", "has the VIP");
    item(html, "leads", "is the coordinator");
    item(html, "fault", "a fault is active");
    item(html, "acks", "writes acknowledged");
    item(html, "errors", "writes not acknowledged");
    if (runs.stream().anyMatch(run -> !Headline.bothWritable(run).isEmpty())) {
      item(html, "dual", "two nodes writable");
    }
    return html.append("</ul>\n").toString();
  }

  private static void item(StringBuilder html, String key, String meaning) {
    html.append("<li><i class=\"%s\"></i>%s</li>\n".formatted(key, meaning));
  }

  private static String meaning(NodeSnapshot.Part part) {
    return switch (part) {
      case OFF -> "off";
      case WITNESS -> "witness: votes, has no database";
      case FROZEN -> "stands still";
      case DOWN -> "the server does not run";
      case EMPTY -> "no data left";
      case STANDBY -> "standby";
      case CLOSED -> "out of recovery, closed to clients";
      case PRIMARY -> "primary: clients can commit";
    };
  }
}
