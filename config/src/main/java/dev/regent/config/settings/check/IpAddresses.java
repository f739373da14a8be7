package dev.regent.config.settings.check;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.stream.IntStream;

/** Converts IP addresses to one canonical spelling, so that they can be compared as text. */
public final class IpAddresses {
  private static final int GROUPS = 8;

  private IpAddresses() {}

  /**
   * Returns the canonical text of an address, without an IPv6 zone ID. IPv6 is shortened as in RFC
   * 5952.
   */
  public static String text(InetAddress address) {
    String full = address.getHostAddress().replaceFirst("%.*", "");
    if (address instanceof Inet6Address) {
      for (int zeros = GROUPS; zeros > 1; zeros--) {
        String shortened = full.replaceFirst("(^|:)0(:0){%d}(:|$)".formatted(zeros - 1), "::");
        if (!shortened.equals(full)) {
          return shortened;
        }
      }
    }
    return full;
  }

  /** Returns the canonical text of an IPv6 address, and any other host unchanged. */
  public static String normalize(String host) {
    return ipv6(host).map(IpAddresses::text).orElse(host);
  }

  /**
   * Returns the canonical form of {@code ADDRESS/PREFIX}, or nothing if the text is not a valid
   * unicast address with a prefix length.
   */
  public static Optional<String> withPrefix(String text) {
    return Optional.of(text)
        .filter(ValueFormats::isVip)
        .map(valid -> valid.split("/", -1))
        .map(parts -> text(InetAddress.ofLiteral(parts[0])) + "/" + Integer.parseInt(parts[1]));
  }

  /**
   * Returns whether a valid address with its prefix length is the network address of its subnet, or
   * an IPv4 broadcast address. An address without host bits, such as a /32, counts as a network
   * address.
   */
  public static boolean isReservedInSubnet(String text) {
    String[] parts = text.split("/", -1);
    byte[] bytes = InetAddress.ofLiteral(parts[0]).getAddress();
    int[] hostBits =
        IntStream.range(Integer.parseInt(parts[1]), bytes.length * Byte.SIZE)
            .map(bit -> (bytes[bit / Byte.SIZE] >> (Byte.SIZE - 1 - bit % Byte.SIZE)) & 1)
            .toArray();
    int ones = IntStream.of(hostBits).sum();
    return ones == 0 || (bytes.length == Integer.BYTES && ones == hostBits.length);
  }

  /** Returns whether one host is an IPv4 address and the other an IPv6 address. */
  public static boolean differInVersion(String one, String other) {
    return (isIpv4(one) && ipv6(other).isPresent()) || (ipv6(one).isPresent() && isIpv4(other));
  }

  /** Parses an IPv6 address that has neither brackets nor a zone ID. */
  public static Optional<InetAddress> ipv6(String host) {
    if (!host.contains(":") || !host.matches("[0-9A-Fa-f:.]+")) {
      return Optional.empty();
    }
    try {
      return Optional.of(InetAddress.ofLiteral(host)).filter(Inet6Address.class::isInstance);
    } catch (IllegalArgumentException mistyped) {
      return Optional.empty();
    }
  }

  private static boolean isIpv4(String host) {
    return host.matches("[0-9.]+");
  }
}
