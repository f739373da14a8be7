package dev.regent.controller.http.view;

import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.event.LedgerEvent;
import java.util.ArrayList;
import java.util.List;

/** Says in plain words how PostgreSQL's settings changed. */
final class SettingsTexts {
  private SettingsTexts() {}

  static EventText of(LedgerEvent.OfSettings change) {
    return switch (change) {
      case LedgerEvent.SettingsSigned signed -> of(signed.change());
      case LedgerEvent.ParametersChanged changed ->
          EventText.general("parameters-changed", "asked by " + changed.by(), parameters(changed));
      case LedgerEvent.AccessRulesChanged(var rules, var by) ->
          EventText.general(
              "access-rules-changed",
              "asked by " + by,
              rules
                  .map(text ->
                      "%d lines of access rules count on all data nodes"
                          .formatted(text.lines().count()))
                  .orElse("each data node's own pg_hba.conf counts again"));
    };
  }

  private static String parameters(LedgerEvent.ParametersChanged changed) {
    List<String> parts = new ArrayList<>();
    changed
        .set()
        .forEach((name, value) ->
            parts.add("%s = '%s'".formatted(name, ServerSettings.shown(name, value))));
    changed.reset().forEach(name -> parts.add(name + " as each data node has it"));
    return "on all data nodes: " + String.join(", ", parts);
  }
}
