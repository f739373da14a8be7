package dev.regent.agent.tool.importer;

import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.NodeTags;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The data node that one Patroni member becomes. */
record PatroniMember(
    PatroniFile file,
    String name,
    String host,
    int port,
    int httpPort,
    PatroniParameters parameters,
    RecoveryConf recovery) {
  static final String PRE_PROMOTE = "postgresql.pre_promote";
  static final String ON_ROLE_CHANGE = "postgresql.callbacks.on_role_change";

  private static final int POSTGRESQL_PORT = 5432;
  private static final int REST_API_PORT = 8008;
  private static final int MAX_NAME_LENGTH = 40;

  /** A command line that Python's {@code shlex} splits into one absolute path. */
  private static final Pattern PROGRAM =
      Pattern.compile("(/[^\\s'\"\\\\]+)|'(/[^']+)'|\"(/[^\"\\\\]+)\"");

  static PatroniMember of(PatroniFile file) throws Unreadable {
    Optional<PatroniAddress> connect =
        PatroniAddress.read(file, "postgresql.connect_address", POSTGRESQL_PORT);
    Optional<PatroniAddress> listen = listen(file);
    Optional<PatroniAddress> rest =
        PatroniAddress.read(file, "restapi.connect_address", REST_API_PORT);
    if (rest.isEmpty()) {
      rest = PatroniAddress.read(file, "restapi.listen", REST_API_PORT);
    }
    PatroniAddress server =
        connect.or(() -> listen).orElseThrow(() -> file.problem("postgresql.listen", "is missing"));
    String host = connect.isPresent() ? server.hosts().getFirst() : hostOf(server, rest);
    if (!ValueFormats.isHost(host)) {
      throw file.problem("postgresql.connect_address", "must name a host or an IP address");
    }
    boolean isSpilo = file.text("name").isEmpty() && file.text("postgresql.name").isPresent();
    return new PatroniMember(
        file,
        name(file.require(isSpilo ? "postgresql.name" : "name")),
        host,
        server.port(),
        rest.map(PatroniAddress::port).orElse(REST_API_PORT),
        PatroniParameters.of(file),
        RecoveryConf.of(file));
  }

  /** Returns the node's PostgreSQL settings. */
  Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>(parameters.settings());
    settings.putAll(recovery.settings());
    return settings;
  }

  /** Returns the node's restrictions. */
  NodeTags restrictions() {
    return tags().restrictions(Optional.of(recovery.delay()).filter(Duration::isPositive));
  }

  static Optional<PatroniAddress> listen(PatroniFile file) throws Unreadable {
    return PatroniAddress.read(file, "postgresql.listen", POSTGRESQL_PORT);
  }

  /**
   * Chooses the host of a member that has no {@code connect_address}. Patroni then announces the
   * listen address, or localhost for a wildcard. Regent's nodes must reach each other, so an
   * address that other machines can reach is preferred.
   */
  private static String hostOf(PatroniAddress listen, Optional<PatroniAddress> rest) {
    Stream<String> ofRestApi =
        rest.filter(_ -> listen.listensEverywhere()).stream().flatMap(PatroniAddress::remoteHosts);
    return Stream.concat(listen.remoteHosts(), ofRestApi)
        .findFirst()
        .orElse(listen.listensEverywhere() ? "localhost" : listen.hosts().getFirst());
  }

  /**
   * Converts a name to one that Regent accepts, which starts with a letter and has only letters,
   * digits, {@code -} and {@code _}.
   */
  static String name(String text) {
    String allowed = text.replaceAll("[^A-Za-z0-9_-]", "-").replaceFirst("^(?![A-Za-z])", "n");
    return allowed.substring(0, Math.min(allowed.length(), MAX_NAME_LENGTH));
  }

  PatroniTags tags() {
    return new PatroniTags(name, file.get("tags"));
  }

  /**
   * Returns the callback's path if the callback is an absolute path without arguments. Regent can
   * call no other form.
   */
  Optional<String> program(String path) throws Unreadable {
    return file.text(path)
        .map(command -> PROGRAM.matcher(command.strip()))
        .filter(Matcher::matches)
        .flatMap(program ->
            Stream.of(1, 2, 3).flatMap(n -> Stream.ofNullable(program.group(n))).findFirst());
  }

  /**
   * Returns the watchdog mode as Patroni's {@code parse_mode} reads it. Any unknown value means
   * off, even {@code on}. Patroni's default is automatic, but takes effect only where PostgreSQL's
   * user may open the device. Regent runs as root, so it assumes that default only for a file that
   * has the section.
   */
  Optional<String> watchdogMode() throws Unreadable {
    return file.text("watchdog.mode")
        .or(() -> Optional.of("automatic").filter(_ -> file.get("watchdog").isTruthy()))
        .map(mode -> mode.toLowerCase(Locale.ROOT))
        .map(mode ->
            List.of("require", "required").contains(mode)
                ? "required"
                : List.of("auto", "automatic").contains(mode) ? "automatic" : "off");
  }
}
