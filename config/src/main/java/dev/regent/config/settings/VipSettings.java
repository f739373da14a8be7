package dev.regent.config.settings;

import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.Invariants;
import java.util.List;
import java.util.stream.Stream;

/**
 * The virtual IP addresses that move with the roles.
 *
 * @param addresses the primary's addresses (P1), at least one. Each has its prefix length, as in
 *     {@code 10.0.0.100/24} or {@code 2001:db8::100/64}.
 * @param device the network device that carries them, which is the same on every data node
 * @param readers the addresses for read-only clients. A standby that serves readers holds them, or
 *     the primary if no standby does.
 */
public record VipSettings(List<String> addresses, String device, List<String> readers) {
  public VipSettings {
    addresses = List.copyOf(addresses);
    readers = List.copyOf(readers);
    Invariants.require(!addresses.isEmpty(), "a VIP has an address");
    Stream.concat(addresses.stream(), readers.stream())
        .forEach(address ->
            Invariants.require(
                ValueFormats.isVip(address),
                "VIP is " + ValueFormats.VIP_ALLOWED + ", got: " + address));
    Invariants.require(
        ValueFormats.isDevice(device),
        "device is " + ValueFormats.DEVICE_ALLOWED + ", got: " + device);
  }

  /** Creates settings with a single address for the primary. */
  public static VipSettings of(String address, String device) {
    return new VipSettings(List.of(address), device, List.of());
  }

  /** Returns the primary's addresses for display, separated by commas. */
  public String text() {
    return String.join(", ", addresses);
  }

  /** Returns an address without its prefix length. */
  public static String host(String address) {
    return address.substring(0, address.indexOf('/'));
  }
}
