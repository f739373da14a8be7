package dev.regent.controller.http.view.history;

import dev.regent.controller.http.view.EventText;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.event.LedgerEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** Describes the events that change PostgreSQL's settings. */
final class SettingsTexts {
  /**
   * Limits the text of an entry. One command can change a thousand settings, and every reader of
   * the history gets that text.
   */
  private static final int MAX_CHARACTERS = 10_000;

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
                      "%d lines of pg_hba.conf rules apply on all data nodes"
                          .formatted(text.lines().count()))
                  .orElse("each data node uses its own pg_hba.conf again"));
    };
  }

  private static String parameters(LedgerEvent.ParametersChanged changed) {
    List<String> parts = new ArrayList<>();
    changed
        .set()
        .forEach((name, value) ->
            parts.add("%s = '%s'".formatted(name, ServerSettings.shown(name, value))));
    changed.reset().forEach(name -> parts.add(name + " reset to each node's own value"));
    StringJoiner text =
        new StringJoiner(", ", "on all data nodes: ", "")
            .setEmptyValue("the settings are unchanged, and have a new signature");
    int shown = 0;
    while (shown < parts.size() && text.length() + parts.get(shown).length() <= MAX_CHARACTERS) {
      text.add(parts.get(shown++));
    }
    if (shown < parts.size()) {
      text.add("%d more not shown (see regent settings)".formatted(parts.size() - shown));
    }
    return text.toString();
  }
}
