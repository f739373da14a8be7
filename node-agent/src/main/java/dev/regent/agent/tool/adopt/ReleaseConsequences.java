package dev.regent.agent.tool.adopt;

import dev.regent.agent.daemon.LocalServer;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.VipSettings;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.controller.journal.JournalRefused;
import dev.regent.controller.journal.StoredReplica;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.state.DatabaseState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What ends when a server is released.
 *
 * @param state the ledger as this node last stored it; absent if no daemon has run here
 */
record ReleaseConsequences(DatabaseSettings database, Optional<DatabaseState> state) {
  static ReleaseConsequences of(LocalServer local) throws IOException {
    LocalSettings own = local.settings().local();
    try {
      return new ReleaseConsequences(
          local.database(),
          new StoredReplica(own.journal(), local.database().name(), own.self()).read().state());
    } catch (JournalRefused unreadable) {
      throw new IOException(unreadable.getMessage(), unreadable);
    }
  }

  /**
   * Returns the standbys that commits go on waiting for. Only protection mode keeps them, because
   * nothing would stop waiting for a lost standby, as availability mode promises.
   */
  SyncRule synchronous() {
    return state
        .filter(known -> known.wantedMode() == ProtectionMode.PROTECTION)
        .map(known ->
            new SyncRule(
                known.wantedConfirmations(database.confirmations()),
                database.dataNodes().stream()
                    .map(DataNodeSettings::node)
                    .filter(known::mayConfirm)
                    .toList()))
        .filter(rule -> rule.standbys().size() > rule.required())
        .orElse(SyncRule.NONE);
  }

  /** Returns the VIP, unless it still belongs to the manager that Regent was to replace. */
  Optional<VipSettings> vip() {
    return state.flatMap(DatabaseState::lastPromoted).flatMap(_ -> database.vip());
  }

  List<String> sentences() {
    return Stream.of(
            Optional.of("Automatic failover ends, and a canceled commit is no longer held back."),
            Optional.of(
                synchronous().required() > 0
                    ? "Replication stays synchronous, but no witness stands in:"
                        + " commits wait while the standby is away."
                    : "Replication is asynchronous, unless you set synchronous_standby_names."),
            vip()
                .map(vip ->
                    "The VIP %s is removed; clients must use the primary's own address."
                        .formatted(vip.text())),
            state
                .flatMap(DatabaseState::pooler)
                .map(plan ->
                    ("The pooler stops%s; its clients need PostgreSQL's own address"
                            + " and port, and rules that admit them.")
                        .formatted(plan.address().map(", with its address "::concat).orElse(""))),
            state
                .flatMap(DatabaseState::backups)
                .map(backups ->
                    ("Backups and WAL archiving end. The repository %s"
                            + " is kept; keep its passphrase too.")
                        .formatted(backups.plan().place())),
            state
                .filter(known -> !known.webhooks().isEmpty())
                .map(_ -> "The webhooks get no more notifications."))
        .flatMap(Optional::stream)
        .toList();
  }
}
