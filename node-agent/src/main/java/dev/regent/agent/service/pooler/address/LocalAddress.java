package dev.regent.agent.service.pooler.address;

import dev.regent.agent.linux.address.DuplicateAddressProbe;
import dev.regent.agent.linux.address.Subnets;
import dev.regent.agent.linux.address.VirtualAddress;
import dev.regent.agent.service.pooler.address.core.AddressChoice;
import dev.regent.config.settings.VipSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pooler's address on this machine. This class never changes an address that another program
 * has configured. It recognizes an address that Regent added by its short lifetime.
 */
final class LocalAddress {
  private static final Logger LOG = LoggerFactory.getLogger(LocalAddress.class);
  private static final long NET_ADMIN_AND_NET_RAW = 1L << 12 | 1L << 13;

  private final String text;
  private final String device;
  private final VirtualAddress address;

  private LocalAddress(String text, String device) {
    this.text = text;
    this.device = device;
    this.address = new VirtualAddress(text, device, "the pooler's address");
  }

  /**
   * Finds the device for the address.
   *
   * @throws IOException saying why this node cannot hold the address
   */
  static LocalAddress find(String text, String listenAddresses) throws IOException {
    String wildcard = text.contains(":") ? "::" : "0.0.0.0";
    if (Stream.of(listenAddresses.split(",", -1))
        .map(String::strip)
        .noneMatch(one -> one.equals("*") || one.equals(wildcard))) {
      throw new IOException(
          ("PgBouncer would not listen on %s, because listen-addresses is \"%s\"; set it to \"*\""
                  + " in this node's configuration")
              .formatted(text, listenAddresses));
    }
    if ((capabilities() & NET_ADMIN_AND_NET_RAW) != NET_ADMIN_AND_NET_RAW) {
      throw new IOException(
          "the daemon needs the capabilities CAP_NET_ADMIN and CAP_NET_RAW to hold "
              + text
              + "; run it as root, and grant them to its unit or container");
    }
    return new LocalAddress(text, Subnets.deviceFor(text));
  }

  private static long capabilities() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/status")).stream()
        .filter(line -> line.startsWith("CapEff:"))
        .mapToLong(line -> Long.parseUnsignedLong(line.replaceFirst("CapEff:\\s*", ""), 16))
        .findFirst()
        .orElse(0);
  }

  /** Says so if clients cannot reach the address on this machine, because its link is down. */
  Optional<String> linkProblem() {
    return address.hasLink()
        ? Optional.empty()
        : Optional.of(
            "the link of the network device %s is down, so clients cannot reach %s on this node"
                .formatted(device, text));
  }

  /** Returns whether this daemon or an earlier one has put the address on the device. */
  boolean isHeld() throws IOException {
    return address.expiresWithin(AddressChoice.LIFETIME);
  }

  /**
   * Describes who else uses the address, if anyone. Probing the other machines on the network
   * ({@code asksNeighbors}) takes 200 ms.
   */
  Optional<String> otherUser(boolean asksNeighbors) throws IOException {
    NetworkInterface device =
        NetworkInterface.getByInetAddress(InetAddress.ofLiteral(VipSettings.host(text)));
    if (device != null) {
      return Optional.of(
          "the pooler's address %s is in use on this machine's device %s"
              .formatted(text, device.getName()));
    }
    return asksNeighbors
        ? DuplicateAddressProbe.about(List.of(address)).objection()
        : Optional.empty();
  }

  /**
   * Adds the address or renews its lifetime, and returns what went wrong. If {@code announces} is
   * true, the address is also announced to the other machines on the network.
   */
  Optional<String> hold(boolean announces) {
    return announces ? address.add(AddressChoice.LIFETIME) : address.renew(AddressChoice.LIFETIME);
  }

  /** Resets the address's connections and removes it, and returns what went wrong. */
  Optional<String> release() {
    return address.remove(
        why -> LOG.warn("The connections to the pooler's address were not reset: {}", why),
        Thread::startVirtualThread);
  }
}
