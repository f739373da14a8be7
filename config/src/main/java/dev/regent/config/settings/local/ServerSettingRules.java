package dev.regent.config.settings.local;

import dev.regent.config.settings.check.Keys;
import dev.regent.config.settings.check.Violation;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * Refuses a node's file if it sets a PostgreSQL setting on which Regent's guarantees depend.
 *
 * <p>The file may contain any other setting. Regent still overrides some of those when it starts
 * the server; see {@link dev.regent.config.settings.parameters.ServerParameters}.
 */
final class ServerSettingRules {
  private static final Set<String> OWNED =
      new TreeSet<>(
          List.of(
              "config_file",
              "data_directory",
              "fsync",
              "full_page_writes",
              "hba_file",
              "listen_addresses",
              "port",
              "primary_conninfo",
              "primary_slot_name",
              "promote_trigger_file",
              "recovery_target",
              "recovery_target_action",
              "recovery_target_inclusive",
              "recovery_target_lsn",
              "recovery_target_name",
              "recovery_target_time",
              "recovery_target_xid",
              "restart_after_crash",
              "synchronous_standby_names"));

  private ServerSettingRules() {}

  static List<Violation> violations(LocalPostgres postgres) {
    return postgres.extra().stream()
        .filter(setting -> OWNED.contains(setting.name().toLowerCase(Locale.ROOT)))
        .map(setting ->
            new Violation(
                List.of(Keys.postgres(postgres.database(), "settings." + setting.name())),
                "Regent manages this setting",
                "any PostgreSQL setting except " + String.join(", ", OWNED)))
        .toList();
  }
}
