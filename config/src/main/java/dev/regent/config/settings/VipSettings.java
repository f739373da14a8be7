package dev.regent.config.settings;

import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.Invariants;
import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses that follow roles.
 *
 * @param addresses of the primary (P1), at least one, each with its prefix length: {@code
 *     10.0.0.100/24}, {@code 2001:db8::100/64}
 * @param device the network device that carries them, the same on every data node
 * @param readers those of a standby that serves readers, or of the primary where there is none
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

  /** One address, of the primary. */
  public static VipSettings of(String address, String device) {
    return new VipSettings(List.of(address), device, List.of());
  }

  /** The primary's addresses for people: one, or several with commas. */
  public String text() {
    return String.join(", ", addresses);
  }

  /** An address without its prefix length. */
  public static String host(String address) {
    return address.substring(0, address.indexOf('/'));
  }
}
