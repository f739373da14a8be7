package dev.regent.agent.importer;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What one Patroni member becomes. */
record PatroniMember(
    PatroniFile file,
    String name,
    String host,
    int port,
    int httpPort,
    int priority,
    Map<String, String> settings) {
  private static final Pattern ADDRESS = Pattern.compile("\\[?([^\\]]+?)]?(?::(\\d+))?");
  private static final int POSTGRESQL = 5432;
  private static final int REST_API = 8008;
  private static final int USUAL_PRIORITY = 100;
  private static final int MOST_PRIORITY = 1000;

  static PatroniMember of(PatroniFile file) throws Unreadable {
    Matcher server = address(file, "postgresql.connect_address");
    Matcher rest = address(file, "restapi.connect_address");
    return new PatroniMember(
        file,
        name(file.require("name")),
        server.group(1),
        port(server, POSTGRESQL),
        port(rest, REST_API),
        priority(file),
        settings(file));
  }

  private static Matcher address(PatroniFile file, String path) throws Unreadable {
    String text = file.require(path);
    Matcher address = ADDRESS.matcher(text);
    if (!address.matches()) {
      throw new Unreadable("%s: %s = %s; expected HOST:PORT".formatted(file.file(), path, text));
    }
    return address;
  }

  private static int port(Matcher address, int usual) {
    return address.group(2) == null ? usual : Integer.parseInt(address.group(2));
  }

  /** Regent's names have letters, digits, {@code -} and {@code _}, and begin with a letter. */
  static String name(String text) {
    String allowed = text.replaceAll("[^A-Za-z0-9_-]", "-");
    return Character.isLetter(allowed.charAt(0)) ? allowed : "n" + allowed;
  }

  private static int priority(PatroniFile file) throws Unreadable {
    if (file.is("tags.nofailover")) {
      return 0;
    }
    String text = file.text("tags.failover_priority").orElse("1");
    try {
      int priority = Integer.parseInt(text);
      // Patroni's usual 1 is Regent's usual 100.
      return priority <= 0 ? 0 : Math.clamp(priority - 1L + USUAL_PRIORITY, 0, MOST_PRIORITY);
    } catch (NumberFormatException wrong) {
      throw new Unreadable(
          "%s: tags.failover_priority = %s; expected a number".formatted(file.file(), text));
    }
  }

  /** A node's own come after those of all. */
  private static Map<String, String> settings(PatroniFile file) {
    Map<String, String> settings = new LinkedHashMap<>(file.under(KeyFates.CELL_SETTINGS));
    settings.putAll(file.under(KeyFates.SETTINGS));
    settings.keySet().removeIf(setting -> !KeyFates.isTaken(setting));
    return settings;
  }
}
