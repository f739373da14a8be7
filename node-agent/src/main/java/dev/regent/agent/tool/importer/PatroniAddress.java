package dev.regent.agent.tool.importer;

import dev.regent.config.settings.check.ValueFormats;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A {@code listen} or {@code connect_address} value: one or more hosts, and a port. */
record PatroniAddress(List<String> hosts, int port) {
  private static final Pattern ADDRESS =
      Pattern.compile("([-\\w.*:,%\\[\\] ]*?)(?::([0-9]{1,5}))?");

  static Optional<PatroniAddress> read(PatroniFile file, String path, int defaultPort)
      throws Unreadable {
    Optional<String> text = file.text(path);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    Matcher address = ADDRESS.matcher(text.get().strip());
    if (!address.matches()) {
      throw file.problem(path, "must have the form HOST:PORT");
    }
    List<String> hosts =
        Stream.of(address.group(1).split(",", -1))
            .map(host -> host.replaceAll("[\\[\\] ]", ""))
            .toList();
    int port = address.group(2) == null ? defaultPort : Integer.parseInt(address.group(2));
    return Optional.of(new PatroniAddress(hosts, port));
  }

  /** Returns the hosts by which another machine can reach this one. */
  Stream<String> remoteHosts() {
    return hosts.stream()
        .filter(ValueFormats::isHost)
        .filter(host -> !ValueFormats.isLoopback(host));
  }

  boolean listensEverywhere() {
    return hosts.contains("*") || hosts.contains("0.0.0.0") || hosts.contains("::");
  }
}
