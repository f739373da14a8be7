package dev.regent.simulation.harness.hosts;

/**
 * One machine of a lab: a network namespace with one interface, {@code eth0}, which is linked to
 * the bridge of its subnet.
 *
 * @param name the name of the node or client
 * @param number the last byte of its addresses, which is unique in the lab
 */
public record Host(String name, Kind kind, int number, Subnet subnet) {
  /** The purpose of a host. */
  enum Kind {
    DATA,
    WITNESS,
    CLIENT
  }

  boolean isNode() {
    return kind != Kind.CLIENT;
  }

  public String address() {
    return subnet.address(number);
  }

  /**
   * Returns a locally administered MAC address. The firewalls of the other hosts in the subnet
   * identify this host's packets by it, which also works for packets whose source address is the
   * VIP.
   */
  public String mac() {
    return "02:00:c0:00:02:%02x".formatted(number);
  }

  /** Returns the number of its subnet, which is 0 in a lab without zones. */
  int segment() {
    return subnet == Subnet.ROUTED ? number / Router.SUBNET_SIZE : 0;
  }

  String bridge() {
    return "br" + segment();
  }

  /** Returns the name of the bridge's end of the host's link. */
  String port() {
    return "to-" + name;
  }
}
