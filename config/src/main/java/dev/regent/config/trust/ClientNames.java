package dev.regent.config.trust;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.VipSettings;
import dev.regent.config.settings.check.IpAddresses;
import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.DatabaseName;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The names and addresses by which clients reach a database cluster, and which all its servers
 * therefore have in their certificates (E5). They are part of the {@link TrustList}. Only data
 * nodes can sign that list, so only a data node can change the names.
 *
 * @param cluster the settings in force
 */
public record ClientNames(ClusterSettings cluster, TrustList list, DatabaseName database) {
  /** The number of names is limited, because every TLS handshake carries all of them. */
  public static final int MAX_NAMES = 32;

  /**
   * Matches a DNS label of more than 63 characters, or an IPv4 address with a leading zero. Such an
   * address is ambiguous: some programs read 010.0.0.1 as 10.0.0.1, and others as 8.0.0.1.
   */
  private static final String LONG_LABEL_OR_LEADING_ZERO = ".*[^.:]{64}.*|([0-9.]*\\.)?0\\d[0-9.]*";

  /** Returns the spelling in which names are stored and compared. */
  public static String normalize(String name) {
    return IpAddresses.normalize(name).toLowerCase(Locale.ROOT);
  }

  /** Says why a certificate cannot have this name, if that is so. */
  public static Optional<String> malformed(String name) {
    return ValueFormats.isHost(name) && !name.matches(LONG_LABEL_OR_LEADING_ZERO)
        ? Optional.empty()
        : Optional.of(
            "a client name is a DNS name such as db.example.com or an IP address such as 10.0.0.50,"
                + " without a wildcard, port, prefix length, underscore or final dot");
  }

  /** Returns the DNS names and then the addresses, each in the order of their addition. */
  public List<String> all() {
    return list.all(TrustEntry.ClientName.class).stream()
        .filter(entry -> entry.database().equals(Optional.of(database)))
        .map(TrustEntry.ClientName::name)
        .sorted(Comparator.comparing(ClientNames::isAddress))
        .toList();
  }

  /**
   * Returns the names that a certificate contains besides its node's host and the VIPs: the client
   * names and the pooler's address, except those that have an {@link #owner}.
   *
   * @param poolerAddress the address from the ledger. It is validated here, because a compromised
   *     witness could have written anything there.
   */
  public List<String> forCertificates(Optional<String> poolerAddress) {
    Optional<String> address =
        poolerAddress.filter(text -> isAddress(text) && malformed(text).isEmpty());
    return Stream.concat(all().stream(), address.map(ClientNames::normalize).stream())
        .filter(name -> owner(name).isEmpty())
        .distinct()
        .toList();
  }

  /**
   * Describes the node or other database cluster that already uses a normalized name, if any. One
   * certificate authority signs for the whole cluster, so a certificate with such a name could
   * impersonate that owner.
   */
  public Optional<String> owner(String name) {
    Stream<String> nodes =
        cluster.nodes().stream()
            .filter(node -> normalize(node.host()).equals(name))
            .map(node -> "the host of node " + node.id());
    Stream<String> servers =
        cluster.databases().stream()
            .flatMap(one -> one.servers().stream())
            .filter(server -> normalize(server.endpoint().host()).equals(name))
            .map(server -> "the host of node " + server.node());
    Stream<String> databases =
        cluster.databases().stream()
            .filter(other -> !other.name().equals(database) && reaches(name, other))
            .map(other -> "in use by the database cluster " + other.name());
    return Stream.of(nodes, servers, databases).flatMap(owners -> owners).findFirst();
  }

  private boolean reaches(String name, DatabaseSettings other) {
    return list.has(new TrustEntry.ClientName(name, Optional.of(other.name())))
        || other.vip().stream()
            .flatMap(vip -> Stream.concat(vip.addresses().stream(), vip.readers().stream()))
            .anyMatch(address -> normalize(VipSettings.host(address)).equals(name));
  }

  private static boolean isAddress(String name) {
    return name.matches("[0-9.]+|.*:.*");
  }
}
