package dev.regent.simulation.harness.hosts;

/** The addresses of a lab. They are reserved for documentation (RFC 5737 and RFC 3849). */
public enum Subnet {
  IPV4("192.0.2.", 24),
  /** The addresses of {@link #IPV4} in four subnets, with a {@link Router} between them. */
  ROUTED("192.0.2.", 26),
  IPV6("2001:db8::", 64);

  private static final int VIP = 100;

  private final String start;
  private final int prefixLength;

  Subnet(String start, int prefixLength) {
    this.start = start;
    this.prefixLength = prefixLength;
  }

  String address(int number) {
    return start + number;
  }

  /** Returns the VIP without its prefix length. */
  public String vip() {
    return address(VIP);
  }

  /** Appends the subnet's prefix length to an address. */
  public String withPrefix(String address) {
    return address + "/" + prefixLength;
  }
}
