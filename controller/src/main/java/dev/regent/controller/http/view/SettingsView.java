package dev.regent.controller.http.view;

import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.state.DatabaseState;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * PostgreSQL's settings for all data nodes, as this node's copy of the ledger has them.
 *
 * @param revision the entry that last changed them; null if they have never been changed
 * @param accessRules the lines of pg_hba.conf; null if each node uses its own file
 */
public record SettingsView(
    String answeredBy,
    boolean quorum,
    Optional<String> revision,
    SortedMap<String, String> parameters,
    Optional<String> accessRules) {
  /** The paths at which the settings are read, and are changed with {@code POST}. */
  public static final List<String> PATHS = List.of("settings", "access-rules");

  /** Returns the settings as {@code voter} knows them. */
  public static SettingsView of(VoterState voter, MonotonicTime now) {
    Optional<ServerSettings> settings =
        voter.replica().state().flatMap(DatabaseState::serverSettings);
    return new SettingsView(
        voter.setup().self().name(),
        Quorum.of(voter, now).held(),
        settings.map(known -> known.since().toString()),
        settings.map(ServerSettings::parameters).orElseGet(TreeMap::new),
        settings.flatMap(ServerSettings::accessRules));
  }
}
