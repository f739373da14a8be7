package dev.regent.config.settings.local;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The settings that concern only one node. Directories and files are absolute paths.
 *
 * <p>{@link LocalRules} checks them against the cluster's settings.
 *
 * @param self this node's name in the cluster
 * @param stateDirectory holds what must survive a reboot: the journal, the counter that numbers the
 *     guard's sessions, the record of a pause, and the secrets
 * @param runDirectory holds what need not survive a reboot: sockets and process IDs
 * @param logDirectory holds the logs of the daemon, the guard and PostgreSQL
 * @param asideRetention how long the old data directory is kept after a reinitialization has
 *     replaced it (D1)
 * @param httpNames the host names that HTTP requests may use for this node, in addition to those in
 *     the shared settings
 * @param httpsCertificate a file with a certificate chain. It also holds the private key, unless
 *     the certificate was issued for the node's own key.
 * @param webhookCaFile a PEM file with more certificate authorities for webhooks
 * @param otherClusters the other clusters that the overview page shows
 */
public record LocalSettings(
    NodeId self,
    String stateDirectory,
    String runDirectory,
    String logDirectory,
    List<LocalPostgres> postgres,
    JournalSettings journal,
    WatchdogSettings watchdog,
    SecretFiles secrets,
    Duration asideRetention,
    List<String> httpNames,
    Optional<String> httpsCertificate,
    Optional<String> webhookCaFile,
    Hooks hooks,
    List<OtherCluster> otherClusters) {
  public LocalSettings {
    postgres =
        postgres.stream().sorted(Comparator.comparing(one -> one.database().name())).toList();
    httpNames = List.copyOf(httpNames);
    Invariants.require(!asideRetention.isNegative(), "aside retention >= 0: " + asideRetention);
  }

  public Optional<LocalPostgres> postgres(DatabaseName database) {
    return postgres.stream().filter(one -> one.database().equals(database)).findFirst();
  }
}
