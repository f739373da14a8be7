package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.event.LedgerEvent;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Applies the events that change PostgreSQL's settings for all data nodes (M14). No decision about
 * roles depends on these settings.
 */
public final class SettingsChange {
  private SettingsChange() {}

  /** Returns the settings of {@code state} after the change, without checking their limits. */
  public static ServerSettings after(
      DatabaseState state, Revision revision, LedgerEvent.OfSettings change) {
    return after(state.serverSettings().orElse(ServerSettings.NONE), revision, change);
  }

  /** Returns the given settings after the change, without checking their limits. */
  public static ServerSettings after(
      ServerSettings before, Revision revision, LedgerEvent.OfSettings change) {
    return switch (change) {
      case LedgerEvent.SettingsSigned signed -> signed.after().at(revision);
      case LedgerEvent.ParametersChanged changed -> {
        TreeMap<String, String> parameters = new TreeMap<>(before.parameters());
        parameters.keySet().removeAll(changed.reset());
        parameters.putAll(changed.set());
        yield new ServerSettings(revision, parameters, before.accessRules());
      }
      case LedgerEvent.AccessRulesChanged changed ->
          new ServerSettings(revision, before.parameters(), changed.rules());
    };
  }

  static DatabaseState changed(
      DatabaseState state, Revision revision, LedgerEvent.OfSettings change) {
    ServerSettings next = after(state, revision, change);
    Optional<String> excess = next.exceededLimit();
    Invariants.require(excess.isEmpty(), excess.orElse(""));
    return state.with(next);
  }
}
