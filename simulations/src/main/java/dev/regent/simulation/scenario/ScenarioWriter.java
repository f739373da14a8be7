package dev.regent.simulation.scenario;

import com.typesafe.config.ConfigUtil;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import dev.regent.simulation.world.WorldSettings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Writes scenario files that {@link ScenarioReader} reads. */
public final class ScenarioWriter {
  private ScenarioWriter() {}

  /** Returns the text of the file, without the sections {@code scheme} and {@code real}. */
  public static String text(Scenario scenario) {
    WorldSettings cluster = scenario.settings();
    StringBuilder text = new StringBuilder();
    text.append("title = %s%n".formatted(ConfigUtil.quoteString(scenario.title())));
    text.append("source = %s%n".formatted(ConfigUtil.quoteString(scenario.source())));
    text.append("cluster {\n");
    text.append("  data-nodes = [%s]%n".formatted(names(cluster.dataNodes())));
    text.append("  witnesses = [%s]%n".formatted(names(cluster.witnesses())));
    if (!cluster.priorities().isEmpty()) {
      String each =
          cluster.priorities().stream().map(String::valueOf).collect(Collectors.joining(", "));
      text.append("  priorities = [%s]%n".formatted(each));
    }
    if (!cluster.spares().isEmpty()) {
      text.append("  spares = [%s]%n".formatted(names(cluster.spares())));
    }
    for (Zone zone : cluster.zoneNames()) {
      text.append("  zones.\"%s\" = [%s]%n".formatted(zone, names(cluster.nodesIn(zone))));
    }
    text.append("  mode = %s%n".formatted(cluster.mode().name().toLowerCase(Locale.ROOT)));
    text.append("  confirmations = %d%n".formatted(cluster.confirmations()));
    text.append("  profile = %s%n".formatted(cluster.profile().word()));
    text.append(cluster.guardsRenew() ? "  guards-renew = true\n" : "");
    text.append("  seed = %d%n".formatted(cluster.seed()));
    text.append("  writes-every = %dms%n}%n".formatted(cluster.writesEach()));
    text.append("start = %s%n".formatted(scenario.cold() ? "cold" : "settled"));
    text.append("settles = %s%n".formatted(scenario.settles()));
    text.append("length = %s%n".formatted(exact(scenario.length())));
    text.append("steps = [\n");
    for (Step step : scenario.steps()) {
      text.append("  %s %s%n".formatted(exact(step.at()), step.text()));
    }
    text.append("]\nexpect = [\n");
    for (Expectation each : scenario.expected()) {
      text.append("  %s%n".formatted(each.text()));
    }
    return text.append("]\n").toString();
  }

  private static String names(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::name).collect(Collectors.joining(", "));
  }

  /**
   * Writes a time to the nanosecond, because the file reproduces a simulated run only if every step
   * happens at exactly the same time.
   */
  private static String exact(Duration time) {
    return "%d.%09ds".formatted(time.toSeconds(), time.toNanosPart());
  }
}
