package dev.regent.simulation.harness.hosts;

/**
 * One machine of a lab: a network namespace with one interface, {@code eth0}, and a cable to the
 * bridge.
 *
 * @param name of the node, or of a client
 * @param number the last byte of its addresses; one of a kind in the lab
 */
public record Host(String name, Kind kind, int number, Subnet subnet) {
  /** What it is for. */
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

  /** Locally administered; the firewall tells hosts apart by it, the VIP's traffic too. */
  public String mac() {
    return "02:00:c0:00:02:%02x".formatted(number);
  }

  /** The bridge's end of its cable. */
  String port() {
    return "to-" + name;
  }
}
