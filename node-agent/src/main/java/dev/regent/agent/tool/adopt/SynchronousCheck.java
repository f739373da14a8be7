package dev.regent.agent.tool.adopt;

import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.config.patroni.PatroniValues;
import dev.regent.config.postgres.StandbyNames;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Refuses the takeover of a primary whose commits would be protected less under Regent.
 *
 * @param names the primary's {@code synchronous_standby_names}
 * @param senders the replication clients that are connected to the primary
 * @param patroni the settings that Patroni last read from its store, if it managed this server
 */
record SynchronousCheck(String names, List<Sender> senders, Optional<Patroni> patroni) {
  private static final String SENDERS =
      "SELECT application_name, sync_state, replay_lsn IS NOT NULL AND pid NOT IN"
          + " (SELECT active_pid FROM pg_replication_slots"
          + " WHERE slot_type = 'logical' AND active_pid IS NOT NULL)"
          + " FROM pg_stat_replication ORDER BY 1";

  /** Patroni keeps a copy of its dynamic configuration in the data directory. */
  private static final String PATRONI =
      "SELECT left(c->>'synchronous_mode', 20), left(c->>'synchronous_mode_strict', 20),"
          + " left(c->>'synchronous_node_count', 20), left(c->>'maximum_lag_on_failover', 20)"
          + " FROM (SELECT pg_read_file('patroni.dynamic.json', 0, 4194304, true)::json c) file"
          + " WHERE c IS NOT NULL";

  /**
   * A replication client.
   *
   * @param isStandby whether it is a physical standby, unlike pg_receivewal or a subscription
   */
  record Sender(String name, String syncState, boolean isStandby) {}

  /** Patroni's settings, including the changes that its files lack. */
  record Patroni(boolean isSynchronous, boolean isStrict, long count, Optional<Long> maxLag) {
    private static Patroni of(List<String> row) {
      return new Patroni(
          PatroniValues.parseSynchronousMode(row.get(0))
              .filter(mode -> mode != PatroniValues.SynchronousMode.OFF)
              .isPresent(),
          PatroniValues.parseBoolean(row.get(1)).orElse(false),
          PatroniValues.parseInteger(row.get(2)).orElse(1L),
          PatroniValues.parseInteger(row.get(3)));
    }
  }

  static SynchronousCheck ask(PlainSql sql, ServerFacts facts) throws IOException {
    return new SynchronousCheck(
        facts.setting("synchronous_standby_names"),
        sql.rows(SENDERS).stream()
            .map(row -> new Sender(row.get(0), row.get(1), row.get(2).equals("t")))
            .toList(),
        sql.rows(PATRONI).stream().findFirst().map(Patroni::of));
  }

  /** Compares the primary with the configuration. */
  List<Finding> findings(DatabaseSettings wanted, NodeId self) {
    int eligible =
        (int)
            wanted.dataNodes().stream()
                .filter(node -> !node.node().equals(self) && node.firstTags().mayConfirm())
                .count();
    List<Finding> findings = new ArrayList<>();
    ofMode(wanted.mode()).ifPresent(findings::add);
    if (wanted.mode().isSynchronous()) {
      ofCount(wanted.confirmations(), eligible).ifPresent(findings::add);
    } else {
      ofLag(wanted.maxLagBytes()).ifPresent(findings::add);
    }
    if (listed().required() > 0 && !isPatronis()) {
      findings.addAll(ofOutsiders(wanted.dataNodes().size() - 1));
      ofUnlisted(eligible).ifPresent(findings::add);
    }
    return findings;
  }

  private StandbyNames listed() {
    return StandbyNames.of(names);
  }

  /** Returns whether Patroni chooses the synchronous standbys, and drops them when they fail. */
  private boolean isPatronis() {
    return patroni.filter(Patroni::isSynchronous).isPresent();
  }

  private Optional<Finding> ofMode(ProtectionMode mode) {
    if (isPatronis()) {
      return patroni.flatMap(its -> ofPatronisMode(its, mode));
    }
    if (listed().required() == 0 || mode == ProtectionMode.PROTECTION) {
      return Optional.empty();
    }
    String now = "commits wait for a standby (synchronous_standby_names = %s)".formatted(shown());
    if (mode == ProtectionMode.PERFORMANCE) {
      return Optional.of(
          Finding.obstacle(now + ", and in performance mode they would not")
              .endedBy("set mode = protection in cluster.conf; regent set-mode changes it later"));
    }
    return Optional.of(
        Finding.changes(
            now + "; in availability mode, the primary goes on alone when none is left"));
  }

  private static Optional<Finding> ofPatronisMode(Patroni its, ProtectionMode mode) {
    boolean isKept =
        its.isStrict()
            ? mode == ProtectionMode.PROTECTION
            : mode.isSynchronous() || its.count() <= 0;
    return isKept
        ? Optional.empty()
        : Optional.of(
            Finding.obstacle(
                    "patroni.dynamic.json has synchronous_mode%s on, and the mode is weaker"
                        .formatted(its.isStrict() ? "_strict" : ""))
                .endedBy(
                    "set mode = %s in cluster.conf; regent set-mode changes it later"
                        .formatted(its.isStrict() ? "protection" : "availability")));
  }

  private Optional<Finding> ofCount(int confirmations, int eligible) {
    // Patroni lowers its number while standbys are missing.
    long byPatroni = patroni.filter(Patroni::isSynchronous).map(Patroni::count).orElse(0L);
    long required = Math.max(listed().required(), Math.min(byPatroni, eligible));
    if (required > eligible) {
      return Optional.of(
          Finding.obstacle(
                  "commits wait for %d standbys, but only %d of the data nodes may be synchronous"
                      .formatted(required, eligible))
              .endedBy(
                  "list every standby under data-nodes, without never-primary, never-synchronous"
                      + " or delay; or lower the number in synchronous_standby_names"));
    }
    return required <= confirmations
        ? Optional.empty()
        : Optional.of(
            Finding.obstacle(
                    "commits wait for %d standbys, and with cluster.conf they would wait for %d"
                        .formatted(required, confirmations))
                .endedBy("set confirmations = %d in cluster.conf".formatted(required)));
  }

  private Optional<Finding> ofLag(long maxLag) {
    return patroni
        .filter(_ -> !isPatronis())
        .flatMap(Patroni::maxLag)
        .map(bytes -> Math.max(0, bytes))
        .filter(bytes -> bytes < maxLag)
        .map(bytes ->
            Finding.obstacle(
                    "patroni.dynamic.json lets a failover lose %d bytes, and max-lag is %d"
                        .formatted(bytes, maxLag))
                .endedBy("set max-lag = %d in cluster.conf".formatted(bytes)));
  }

  /** Regent lets commits wait only for its own nodes. */
  private List<Finding> ofOutsiders(int otherNodes) {
    List<Sender> awaited =
        senders.stream()
            .filter(one -> one.syncState().equals("sync") || listed().lists(one.name()))
            .toList();
    List<String> others =
        awaited.stream().filter(one -> !one.isStandby()).map(Sender::name).toList();
    List<Finding> findings = new ArrayList<>();
    if (!others.isEmpty()) {
      findings.add(
          Finding.obstacle(
                  "commits wait for %s, which is no standby; under Regent it would be asynchronous"
                      .formatted(Quote.forMessage(String.join(", ", others))))
              .endedBy("if that is acceptable, take it out of synchronous_standby_names"));
    }
    if (awaited.size() - others.size() > otherNodes) {
      findings.add(
          Finding.obstacle(
                  "synchronous_standby_names (%s) has a standby that is not a data node"
                      .formatted(shown()))
              .endedBy("add it to cluster.conf, or take it out of synchronous_standby_names"));
    }
    return findings;
  }

  /** The list may have been chosen so that each commit reaches another building. */
  private Optional<Finding> ofUnlisted(int eligible) {
    long awaited =
        senders.stream()
            .filter(one -> one.isStandby() && List.of("sync", "quorum").contains(one.syncState()))
            .count();
    return awaited >= eligible || listed().lists("*")
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                    "any standby will confirm commits, and not only those that %s prefers"
                        .formatted(shown()))
                .endedBy(
                    "if their place matters, give the nodes zones in cluster.conf, or set"
                        + " never-synchronous = yes for the others"));
  }

  private String shown() {
    return Quote.forMessage(names);
  }
}
