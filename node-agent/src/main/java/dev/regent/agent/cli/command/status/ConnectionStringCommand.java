package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.DatabaseSelection;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.Text;
import dev.regent.agent.sql.Quote;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code regent connection-string}: how an application reaches the right server. */
public final class ConnectionStringCommand extends DatabaseCommand {
  private static final List<String> FORMATS = List.of("libpq", "uri", "jdbc");
  private static final Option FORMAT =
      Option.value(
          "--format", "FORMAT", "Print a libpq, uri or jdbc string. The default is libpq.");
  private static final Option DBNAME =
      Option.value("--dbname", "NAME", "Connect to this database. The default is postgres.");
  private static final Option USER = Option.value("--user", "ROLE", "Log in as this role.");
  private static final Option READ_ONLY = Option.flag("--read-only", "Prefer a standby.");
  private static final Option SESSION =
      Option.flag(
          "--session", "Use the pooler's session port, which LISTEN, SET and migrations need.");
  private static final Option DIRECT =
      Option.flag("--direct", "Connect to PostgreSQL itself, even if the pooler is enabled.");

  public ConnectionStringCommand() {
    super(
        new Syntax(
                "connection-string",
                """
                Print a connection string that lists all data nodes, with the timeouts that a
                failover needs. It uses the managed pooler if that is enabled. It contains no
                password.
                """,
                Stream.concat(
                        Stream.of(FORMAT, DBNAME, USER, READ_ONLY, SESSION, DIRECT),
                        CommonOptions.REACHING.stream())
                    .toList())
            .withExamples("regent connection-string --format jdbc --dbname shop --user app"),
        "Print a connection string for applications");
  }

  @Override
  protected String problem(Arguments arguments) {
    if (arguments.has(SESSION.name()) && arguments.has(READ_ONLY.name())) {
      return "the session port leads to the primary; use --direct with --read-only instead";
    }
    return arguments
        .value(FORMAT.name())
        .filter(format -> !FORMATS.contains(format))
        .map("--format must be libpq, uri or jdbc, got: "::concat)
        .orElse("");
  }

  @Override
  protected int run(Request request, DatabaseSelection.Made.One database) {
    return showStatus(
        request, database, status -> new Text().line(text(status, request.arguments())));
  }

  private static String text(JsonObject status, Arguments arguments) {
    String format = arguments.value(FORMAT.name()).orElse("libpq");
    Optional<JsonObject> pooler =
        status.object("pooler").filter(_ -> !arguments.has(DIRECT.name()));
    List<String> servers = servers(status, pooler, arguments);
    String database = arguments.value(DBNAME.name()).orElse("postgres");
    Map<String, String> options = options(format.equals("jdbc"), pooler.isPresent(), arguments);
    if (format.equals("libpq")) {
      return libpq(servers, database, options);
    }
    return "%spostgresql://%s/%s?%s"
        .formatted(
            format.equals("jdbc") ? "jdbc:" : "",
            String.join(",", servers),
            encoded(database),
            options.entrySet().stream()
                .map(option -> option.getKey() + "=" + encoded(option.getValue()))
                .collect(Collectors.joining("&")));
  }

  /** Returns HOST:PORT of each server, with an IPv6 address in brackets. */
  private static List<String> servers(
      JsonObject status, Optional<JsonObject> pooler, Arguments arguments) {
    String write = arguments.has(SESSION.name()) ? "session" : "transaction";
    String kind = arguments.has(READ_ONLY.name()) ? "read" : write;
    Stream<String> servers =
        pooler.isPresent()
            ? pooler.get().objects("ports").stream()
                .filter(port -> port.shown("kind").equals(kind))
                .map(port -> port.shown("host") + ":" + port.shown("port"))
            : status.objects("nodes").stream().flatMap(node -> node.text("endpoint").stream());
    return servers.map(server -> server.replaceFirst("^([^\\[].*:.*)(:\\d+)$", "[$1]$2")).toList();
  }

  /** Every pooler leads to the right server, so the driver need not look for it. */
  private static Map<String, String> options(boolean jdbc, boolean pooled, Arguments arguments) {
    boolean reads = arguments.has(READ_ONLY.name());
    Map<String, String> options = new LinkedHashMap<>();
    arguments.value(USER.name()).ifPresent(user -> options.put("user", user));
    if (jdbc) {
      if (!pooled) {
        options.put("targetServerType", reads ? "preferSecondary" : "primary");
        options.put("hostRecheckSeconds", "2");
      }
      options.put("connectTimeout", "2");
      options.put("tcpKeepAlive", "true");
      options.put("socketTimeout", "60");
      return options;
    }
    if (!pooled) {
      options.put("target_session_attrs", reads ? "prefer-standby" : "read-write");
    }
    // A paused pooler also holds logins, and libpq's timeout covers the login.
    options.put("connect_timeout", pooled ? "10" : "2");
    options.put("tcp_user_timeout", "10000");
    options.put("keepalives_idle", "10");
    options.put("keepalives_interval", "5");
    options.put("keepalives_count", "3");
    return options;
  }

  private static String libpq(List<String> servers, String database, Map<String, String> options) {
    StringBuilder text =
        new StringBuilder("host=")
            .append(parts(servers, server -> server.replaceAll("[\\[\\]]|:\\d+$", "")))
            .append(" port=")
            .append(parts(servers, server -> server.replaceFirst(".*:", "")))
            .append(" dbname=")
            .append(quoted(database));
    options.forEach((key, value) -> text.append(' ').append(key).append('=').append(quoted(value)));
    return text.toString();
  }

  private static String parts(List<String> servers, UnaryOperator<String> part) {
    return servers.stream().map(part).collect(Collectors.joining(","));
  }

  private static String quoted(String value) {
    return value.matches("[\\w.-]+") ? value : Quote.conninfo(value);
  }

  private static String encoded(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
