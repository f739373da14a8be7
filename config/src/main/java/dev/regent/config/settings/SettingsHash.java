package dev.regent.config.settings;

import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.RoleTimings;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.ProtectionMode;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.stream.Collectors;

/**
 * A digest by which two nodes check that they have the same shared settings (L6).
 *
 * <p>It depends only on values in {@link ClusterSettings}, but not on all of them: zones, sites,
 * tokens, client certificates and {@code postgres-tls} are left out. The order, format and location
 * of the files do not matter, and neither does whether a value other than the mode was written or
 * is a default.
 */
public final class SettingsHash {
  /**
   * The version of the hashed text's format. If it changes, the nodes of two releases have
   * different hashes until all are upgraded.
   */
  private static final String FORM = "regent cell 1";

  private SettingsHash() {}

  /** Returns the SHA-256 digest of the canonical text, in hexadecimal. */
  public static String of(ClusterSettings cluster) {
    byte[] text = canonicalText(cluster).getBytes(StandardCharsets.UTF_8);
    return HexFormat.of().formatHex(sha256().digest(text));
  }

  /**
   * Returns the text that is hashed. Newlines and commas separate its values, and no single value
   * contains either.
   */
  static String canonicalText(ClusterSettings cluster) {
    return String.join(
        "\n",
        FORM,
        cluster.name(),
        text(cluster.lease()),
        text(cluster.election()),
        cluster.nodes().stream().map(SettingsHash::text).collect(Collectors.joining("\n")),
        cluster.databases().stream().map(SettingsHash::text).collect(Collectors.joining("\n"))
            + cluster.security().map(security -> text(cluster, security)).orElse(""));
  }

  private static String text(LeaseTimings lease) {
    return "lease %s,%s,%s,%d,%s,%s%s"
        .formatted(
            lease.ttl(),
            lease.renewInterval(),
            lease.suspectTime(),
            lease.clockRateBound(),
            lease.fenceBudget(),
            lease.guardBudget(),
            lease.isShorterThanPatience() ? "," + lease.patience() : "");
  }

  private static String text(ElectionTimings election) {
    return "election %s,%s,%s"
        .formatted(election.beatInterval(), election.electionTimeout(), election.stagger());
  }

  private static String text(NodeSettings node) {
    return "node %s,%s,%s,%d,%d"
        .formatted(node.id(), node.role(), node.host(), node.clusterPort(), node.httpPort());
  }

  /** An omitted mode is hashed as the default of release 0.5.0, whose hashes must still match. */
  private static String text(DatabaseSettings database) {
    return "database %s,%s,%d,%d\nvoters %s\n%s\nvip %s\ntimings %s"
        .formatted(
            database.name(),
            database.hasDefaultMode() ? ProtectionMode.AVAILABILITY : database.mode(),
            database.confirmations(),
            database.maxLagBytes(),
            database.voters(),
            database.dataNodes().stream().map(SettingsHash::text).collect(Collectors.joining("\n")),
            database.vip().map(SettingsHash::text).orElse("none"),
            text(database.timings()));
  }

  /**
   * Formats a VIP. The addresses for readers appear only if there are any, so that the hash equals
   * that of older releases.
   */
  private static String text(VipSettings vip) {
    String readers = vip.readers().isEmpty() ? "" : "," + String.join(" ", vip.readers());
    return String.join(" ", vip.addresses()) + "," + vip.device() + readers;
  }

  /**
   * Returns the part that only a secured cluster has: each node's key and HTTPS port. Tokens are
   * left out, because they change over time.
   */
  private static String text(ClusterSettings cluster, ClusterSecurity security) {
    return cluster.nodes().stream()
        .map(node ->
            "\nkey %s,%s,%d".formatted(node.id(), security.keys().get(node.id()), node.httpsPort()))
        .collect(Collectors.joining());
  }

  /** The tags appear only if there are any, so that the hash equals that of older releases. */
  private static String text(DataNodeSettings copy) {
    NodeTags tags = copy.firstTags();
    String restrictions =
        ",%b,%b,%b,%d"
            .formatted(
                tags.neverPrimary(),
                tags.neverSynchronous(),
                tags.noReaders(),
                tags.delay().map(Duration::toMillis).orElse(0L));
    return "copy %s,%s,%d".formatted(copy.node(), copy.endpoint(), copy.priority())
        + (tags.equals(NodeTags.NONE) ? "" : restrictions);
  }

  /**
   * Leaves out {@code restartFirst} while it is zero. Older releases do not have that setting, and
   * the hash must stay the same during a rolling upgrade.
   */
  private static String text(RoleTimings timings) {
    String first = timings.restartFirst().isZero() ? "" : "," + timings.restartFirst();
    return "%s,%s,%s,%s%s"
        .formatted(
            timings.switchoverStopTimeout(),
            timings.standbyGrace(),
            timings.restartDeadline(),
            timings.candidateWait(),
            first);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
