package dev.regent.protocol;

import dev.regent.protocol.text.Limit;

/**
 * The host and port on which a server listens.
 *
 * @param host a name or an address; the brackets around an IPv6 address are removed
 */
public record Endpoint(@Limit(bytes = 255) String host, int port) {
  public Endpoint {
    Invariants.require(port > 0 && port < 65536, "port in 1..65535, got: " + port);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
  }

  /** Returns the host in the form for a URL, with brackets around an IPv6 address. */
  public String urlHost() {
    return host.contains(":") ? "[" + host + "]" : host;
  }

  @Override
  public String toString() {
    return urlHost() + ":" + port;
  }
}
