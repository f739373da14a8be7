package dev.regent.agent.tool.adopt;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Refuses a takeover after which the server would retain less WAL for its consumers. Regent's own
 * limits replace those of postgresql.conf, but not those of the node's configuration or of ALTER
 * SYSTEM.
 */
final class RetentionCheck {
  private static final String KEEP = "wal_keep_size";
  private static final String SLOT_LIMIT = "max_slot_wal_keep_size";

  /** Tests for a slot that no other data node can account for. */
  private static final String HAS_CONSUMERS =
      "SELECT count(*) > ? OR bool_or(slot_type = 'logical' OR active_pid IN"
          + " (SELECT pid FROM pg_stat_replication WHERE replay_lsn IS NULL))"
          + " FROM pg_replication_slots WHERE NOT temporary AND slot_name !~ '^regent'";

  private RetentionCheck() {}

  static List<Finding> findings(PlainSql sql, ServerFacts facts, PostgresSettings wanted)
      throws IOException {
    String regents =
        RegentSettings.text(wanted, facts.major(), Map.of(), Layout.of(wanted).sharedSettings());
    boolean hasConsumers =
        sql.rows(HAS_CONSUMERS, wanted.peers().size()).equals(List.of(List.of("t")));
    List<Finding> findings = new ArrayList<>();
    for (String name : List.of(KEEP, SLOT_LIMIT)) {
      int now = facts.number(name);
      boolean isKept = wanted.extraSettings().containsKey(name) || facts.altered().contains(name);
      megabytes(regents, name)
          .filter(next -> !isKept && (now < 0 ? hasConsumers : now > next))
          .ifPresent(next -> findings.add(lowered(name, now, next)));
    }
    return findings;
  }

  private static Optional<Long> megabytes(String configuration, String name) {
    return Pattern.compile("(?m)^" + name + " = '([0-9]+)MB'$")
        .matcher(configuration)
        .results()
        .map(line -> Long.parseLong(line.group(1)))
        .findFirst();
  }

  private static Finding lowered(String name, int now, long next) {
    String value = now < 0 ? "-1" : now + "MB";
    return Finding.obstacle(
            "%s is %s, and Regent would lower it to %dMB, so a consumer of WAL could lose its place"
                .formatted(name, now < 0 ? "unlimited" : value, next))
        .endedBy(
            "add %s = %s, or the size that you want, to settings of regent.node.postgres"
                .formatted(name, value));
  }
}
