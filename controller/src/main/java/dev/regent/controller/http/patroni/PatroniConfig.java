package dev.regent.controller.http.patroni;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.controller.http.patroni.PatroniOrders.Parsed;
import dev.regent.protocol.Command;
import dev.regent.protocol.ProtectionMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Changes of Patroni's dynamic configuration, as {@code PATCH /config} brings them: {@code pause},
 * the synchronous mode, and PostgreSQL's parameters and access rules. {@code null} takes one back.
 */
final class PatroniConfig {
  private static final String MODE = "synchronous_mode";
  private static final String STRICT = "synchronous_mode_strict";
  private static final String COUNT = "synchronous_node_count";
  private static final Set<String> ON = Set.of("true", "on", "yes", "quorum");

  private final JsonNode wanted;
  private final ConfigView present;
  private final String by;
  private final List<Command> commands = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();

  private PatroniConfig(JsonNode wanted, ConfigView present, String by) {
    this.by = by;
    this.wanted = wanted;
    this.present = present;
  }

  /** The commands that make {@code present} what {@code wanted} says. */
  static Parsed changes(JsonNode wanted, ConfigView present, String by) {
    return wanted.isObject()
        ? new PatroniConfig(wanted, present, by).read()
        : new Parsed.Bad(400, "the body is to be a JSON object like {\"pause\": true}");
  }

  private Parsed read() {
    wanted.fieldNames().forEachRemaining(this::take);
    if (wanted.has(MODE) || wanted.has(STRICT) || wanted.has(COUNT)) {
      commands.add(mode());
    }
    return unknown.isEmpty()
        ? new Parsed.Good(commands)
        : new Parsed.Bad(
            400,
            "not changed here: %s; see docs/configuration.md. Nothing was done"
                .formatted(String.join(", ", unknown)));
  }

  private void take(String key) {
    switch (key) {
      case MODE, STRICT, COUNT -> {}
      case "pause" -> pause(isOn(wanted.get(key)));
      case "postgresql" -> wanted.get(key).fieldNames().forEachRemaining(this::postgresql);
      default -> unknown.add(key);
    }
  }

  private void pause(boolean on) {
    if (on != present.pause().isPresent()) {
      commands.add(on ? new Command.Pause(by) : new Command.Resume(by));
    }
  }

  private void postgresql(String key) {
    JsonNode value = wanted.get("postgresql").get(key);
    switch (key) {
      case "parameters" -> commands.add(parameters(value));
      case "pg_hba" -> commands.add(accessRules(value));
      default -> unknown.add("postgresql." + key);
    }
  }

  private Command parameters(JsonNode values) {
    TreeMap<String, String> set = new TreeMap<>();
    List<String> reset = new ArrayList<>();
    values
        .fields()
        .forEachRemaining(entry -> {
          if (entry.getValue().isNull()) {
            reset.add(entry.getKey());
          } else {
            set.put(entry.getKey(), entry.getValue().asText());
          }
        });
    return new Command.SetParameters(set, reset, by);
  }

  private Command accessRules(JsonNode lines) {
    List<String> rules = new ArrayList<>();
    lines.forEach(line -> rules.add(line.asText()));
    return new Command.SetAccessRules(
        rules.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", rules)), by);
  }

  private Command mode() {
    boolean synchronous =
        wanted.has(MODE) ? isOn(wanted.get(MODE)) : !present.synchronousMode().equals(false);
    boolean strict = wanted.has(STRICT) ? isOn(wanted.get(STRICT)) : present.strict();
    ProtectionMode waiting = strict ? ProtectionMode.PROTECTION : ProtectionMode.AVAILABILITY;
    return new Command.SetMode(
        Optional.of(synchronous ? waiting : ProtectionMode.PERFORMANCE),
        Optional.of(wanted.path(COUNT)).filter(JsonNode::canConvertToInt).map(JsonNode::intValue),
        by);
  }

  private static boolean isOn(JsonNode value) {
    return ON.contains(value.asText());
  }
}
