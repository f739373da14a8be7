package dev.regent.agent.tool.adopt;

import dev.regent.agent.engine.postgres.Adoption;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.config.settings.parameters.SettingValues;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Refuses the takeover of a standby that holds back its replay, because Regent restarts it and
 * would replay everything. It also refuses one that would protect the data less than the primary
 * does, because Regent may promote it.
 */
final class ReplayCheck {
  private static final String TARGETS =
      "SELECT name FROM pg_settings WHERE name ~ '^recovery_target(|_lsn|_name|_time|_xid)$'"
          + " AND setting <> ''";

  private static final String ROLE = "SELECT rolname FROM pg_roles WHERE rolname = ?";

  /** Selects only the mode, because the setting may contain a password. */
  private static final String TLS_MODE =
      "SELECT found[1] FROM regexp_matches(current_setting('primary_conninfo'), ?) found";

  private static final String TLS_REQUIRED = "sslmode *= *'?(require|verify-ca|verify-full)";

  private ReplayCheck() {}

  static List<Finding> findings(PlainSql sql, ServerFacts facts, NodeTags tags) throws IOException {
    List<Finding> findings = new ArrayList<>();
    ofDelay(Duration.ofMillis(facts.number("recovery_min_apply_delay")), tags)
        .ifPresent(findings::add);
    if (sql.rows("SELECT pg_is_wal_replay_paused()").equals(List.of(List.of("t")))) {
      findings.add(
          Finding.obstacle("this standby's replay is paused, and Regent's restart would resume it")
              .endedBy("copy out what you need, and then run SELECT pg_wal_replay_resume()"));
    }
    for (List<String> target : sql.rows(TARGETS)) {
      findings.add(
          Finding.obstacle(
                  "this standby has %s, and Regent would replay past it"
                      .formatted(target.getFirst()))
              .endedBy("remove the setting and restart it, or leave it out of cluster.conf"));
    }
    if (facts.number("recovery_min_apply_delay") > 0
        && sql.rows(ROLE, RolePasswords.SUPERUSER_ROLE).isEmpty()) {
      findings.add(
          Finding.obstacle("this delayed standby has not replayed the creation of Regent's roles")
              .endedBy("adopt the primary, and run this again when the delay has passed"));
    }
    return findings;
  }

  /** Warns if the standby requires TLS. Call it only if Regent's replication does not. */
  static List<Finding> ofRequiredTls(PlainSql sql) throws IOException {
    return sql.rows(TLS_MODE, TLS_REQUIRED).stream()
        .map(mode ->
            Finding.warning(
                    "Regent replaces primary_conninfo with its sslmode=%s, and does not require TLS"
                        .formatted(mode.getFirst()))
                .endedBy("set postgres-tls = verify-full on all nodes"))
        .toList();
  }

  private static Optional<Finding> ofDelay(Duration now, NodeTags tags) {
    Duration wanted = tags.delay().orElse(Duration.ZERO);
    return now.compareTo(wanted) <= 0
        ? Optional.empty()
        : Optional.of(
            Finding.obstacle(
                    "this standby applies WAL %s late (recovery_min_apply_delay), and Regent would"
                            .formatted(DurationFormat.of(now))
                        + " apply it sooner")
                .endedBy(
                    "set delay = %d ms for this data node in cluster.conf, on all nodes"
                        .formatted(now.toMillis())));
  }

  /**
   * Compares this standby with its primary.
   *
   * @param configured the node's settings, which take effect when Regent restarts the standby
   */
  static List<Finding> comparedWith(
      Adoption.Safeguards primary, ServerFacts facts, Map<String, String> configured) {
    Map<String, String> next = new TreeMap<>(facts.settings());
    next.putAll(configured);
    boolean archives =
        !SettingValues.same(next.getOrDefault("archive_mode", "off"), "off")
            && !(next.getOrDefault("archive_command", "")
                    + next.getOrDefault("archive_library", ""))
                .replace("(disabled)", "")
                .isEmpty();
    List<Finding> findings = new ArrayList<>();
    if (primary.archives() && !archives) {
      findings.add(
          Finding.obstacle(
                  "the primary archives its WAL, and this standby would not as the primary")
              .endedBy("add archive_mode and archive_command to settings of regent.node.postgres"));
    }
    if (primary.hasChecksums() && facts.setting("data_checksums").equals("off")) {
      findings.add(
          Finding.obstacle("the primary has data checksums, and this standby has none")
              .endedBy("stop it, run pg_checksums --enable, and start it again"));
    }
    return findings;
  }
}
