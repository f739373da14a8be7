package dev.regent.agent.importer;

import com.typesafe.config.ConfigUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Regent's configuration as text, for the members of one Patroni cluster. */
record CellText(List<PatroniMember> members, List<Witness> witnesses) {
  /** A node without PostgreSQL. */
  record Witness(String name, String host) {}

  /** The shared file. */
  String cell() {
    PatroniFile first = members.getFirst().file();
    String name = quote(PatroniMember.name(first.text("scope").orElse("cell")));
    StringBuilder text = new StringBuilder("# Written by regent import; the same on every node.\n");
    text.append("regent.cell {\n  name = ").append(name).append("\n  nodes = [\n");
    members.forEach(member ->
        line(
            text,
            "{ name = %s, role = data, host = %s, http-port = %d }"
                .formatted(quote(member.name()), quote(member.host()), member.httpPort())));
    witnesses.forEach(witness ->
        line(
            text,
            "{ name = %s, role = witness, host = %s }"
                .formatted(quote(witness.name()), quote(witness.host()))));
    text.append("  ]\n  databases = [ {\n");
    line(text, "name = %s".formatted(name));
    line(text, "voters = [%s]".formatted(voters()));
    mode(first).forEach(setting -> line(text, "%s".formatted(setting)));
    line(text, "data-nodes = [");
    members.forEach(member ->
        line(
            text,
            "  { node = %s, port = %d, priority = %d }"
                .formatted(quote(member.name()), member.port(), member.priority())));
    line(text, "]");
    return text.append("  } ]\n}\n").toString();
  }

  private String voters() {
    return Stream.concat(
            members.stream().map(PatroniMember::name), witnesses.stream().map(Witness::name))
        .map(CellText::quote)
        .collect(Collectors.joining(", "));
  }

  private static List<String> mode(PatroniFile file) {
    List<String> lines = new ArrayList<>();
    boolean synchronous = file.is("bootstrap.dcs.synchronous_mode");
    boolean strict = file.is("bootstrap.dcs.synchronous_mode_strict");
    lines.add("mode = " + (synchronous ? strict ? "protection" : "availability" : "performance"));
    file.text("bootstrap.dcs.synchronous_node_count")
        .ifPresent(count -> lines.add("confirmations = " + count));
    file.text("bootstrap.dcs.maximum_lag_on_failover")
        .ifPresent(bytes -> lines.add("max-lag = " + bytes));
    return lines;
  }

  /** The file of a node that runs PostgreSQL. */
  String node(PatroniMember member) throws Unreadable {
    PatroniFile file = member.file();
    StringBuilder text = new StringBuilder("include required(\"cell.conf\")\n\nregent {\n");
    text.append("  self = ").append(quote(member.name())).append("\n  node {\n");
    file.text("watchdog.mode")
        .ifPresent(mode -> line(text, "watchdog.mode = %s".formatted(quote(mode))));
    file.text("watchdog.device")
        .ifPresent(device -> line(text, "watchdog.device = %s".formatted(quote(device))));
    file.text(KeyFates.PRE_PROMOTE)
        .filter(KeyFates::isProgram)
        .ifPresent(program -> line(text, "pre-promote = %s".formatted(quote(program))));
    file.text(KeyFates.ON_ROLE_CHANGE)
        .filter(KeyFates::isProgram)
        .ifPresent(program -> line(text, "on-role-change = %s".formatted(quote(program))));
    line(text, "postgres = [ {");
    line(
        text,
        "  database = %s".formatted(quote(PatroniMember.name(file.text("scope").orElse("cell")))));
    line(text, "  data-directory = %s".formatted(quote(file.require("postgresql.data_dir"))));
    file.text("postgresql.bin_dir")
        .map(directory -> directory.replaceAll("(?<=.)/+$", ""))
        .ifPresent(directory -> line(text, "  bin-directory = %s".formatted(quote(directory))));
    file.text("postgresql.listen")
        .map(listen -> listen.replaceAll(":\\d+$", ""))
        .ifPresent(addresses -> line(text, "  listen-addresses = %s".formatted(quote(addresses))));
    line(text, "  settings {");
    for (Map.Entry<String, String> setting : member.settings().entrySet()) {
      line(text, "    %s = %s".formatted(quote(setting.getKey()), quote(setting.getValue())));
    }
    line(text, "  }");
    line(text, "} ]");
    return text.append("  }\n}\n").toString();
  }

  static String witness(Witness witness) {
    return "include required(\"cell.conf\")\n\nregent.self = " + quote(witness.name()) + "\n";
  }

  private static void line(StringBuilder text, String line) {
    text.append("    ").append(line).append('\n');
  }

  private static String quote(String text) {
    return ConfigUtil.quoteString(text);
  }
}
