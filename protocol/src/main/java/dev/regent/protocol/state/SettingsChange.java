package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.event.LedgerEvent;
import java.util.Optional;
import java.util.TreeMap;

/** How PostgreSQL's settings for all data nodes change: M14. They are no part of any decision. */
public final class SettingsChange {
  private SettingsChange() {}

  /** What {@code change} makes of the settings of {@code state}, without any limit. */
  public static ServerSettings after(
      DatabaseState state, Revision revision, LedgerEvent.OfSettings change) {
    return after(state.serverSettings().orElse(ServerSettings.NONE), revision, change);
  }

  /** The same of any settings. */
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
