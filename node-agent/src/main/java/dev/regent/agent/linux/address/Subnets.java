package dev.regent.agent.linux.address;

import dev.regent.config.settings.VipSettings;
import dev.regent.config.settings.check.IpAddresses;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.List;

/** Finds this machine's network device for a virtual address. */
public final class Subnets {
  private Subnets() {}

  /**
   * Returns the device that has another address in the same subnet.
   *
   * @param address with its prefix length
   * @throws IOException if there is none, naming the machine's own subnets
   */
  public static String deviceFor(String address) throws IOException {
    InetAddress host = InetAddress.ofLiteral(VipSettings.host(address));
    int prefix = Integer.parseInt(address.substring(address.indexOf('/') + 1));
    List<NetworkInterface> devices = NetworkInterface.networkInterfaces().toList();
    for (NetworkInterface device : devices) {
      if (hasNeighbor(device, host, prefix)) {
        return device.getName();
      }
    }
    List<String> own =
        devices.stream()
            .flatMap(device -> device.getInterfaceAddresses().stream())
            .filter(one -> !one.getAddress().isLoopbackAddress())
            .filter(one -> !one.getAddress().isLinkLocalAddress())
            .map(one -> IpAddresses.text(one.getAddress()) + "/" + one.getNetworkPrefixLength())
            .toList();
    throw new IOException(
        ("no network device is in the subnet of %s; choose an unused address with the subnet and"
                + " prefix length of one of this machine's addresses (%s)")
            .formatted(address, own.isEmpty() ? "it has none" : String.join(", ", own)));
  }

  /** Returns whether the device has another address with this subnet and prefix length. */
  static boolean hasNeighbor(NetworkInterface device, InetAddress address, int prefix) {
    return device.getInterfaceAddresses().stream()
        .filter(other -> other.getNetworkPrefixLength() == prefix)
        .map(InterfaceAddress::getAddress)
        .filter(other -> !other.equals(address) && other.getClass() == address.getClass())
        .anyMatch(other -> subnet(other, prefix).equals(subnet(address, prefix)));
  }

  private static BigInteger subnet(InetAddress address, int prefix) {
    byte[] bytes = address.getAddress();
    return new BigInteger(1, bytes).shiftRight(bytes.length * Byte.SIZE - prefix);
  }
}
