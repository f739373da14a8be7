package dev.regent.agent.cli.connect;

import dev.regent.agent.engine.sql.Quote;
import dev.regent.config.settings.check.IpAddresses;
import dev.regent.protocol.Endpoint;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A connection string in the syntax of one driver. */
public record ConnectionString(Driver driver, Driver.Form form, Destination to, Login login) {
  /**
   * The parts of the connection string that the user has chosen.
   *
   * @param rootCertificate the file on the client's machine that holds the cluster's CA certificate
   * @param hasTls whether the server is known to offer TLS
   */
  public record Login(
      String database, Optional<String> user, Optional<String> rootCertificate, boolean hasTls) {}

  /** Says why this string would not work, and what to do instead. */
  public Optional<String> problem() {
    if (driver == Driver.NODE_POSTGRES && login.database().matches("(?s).*[?#].*")) {
      return Optional.of(
          "node-postgres cannot read a database name with ? or # from a string; leave out"
              + " --dbname and the string's /postgres, and set PGDATABASE");
    }
    return driver
        .whyNoList()
        .filter(_ -> to.isList())
        .map(why ->
            why
                + ". Use a route with one address: the pooler's address (regent pooler enable"
                + " --address), a load balancer (regent client-names add), a VIP, or a pooler on"
                + " the application's machine (--route local-pooler)");
  }

  public String text() {
    return switch (form) {
      case LIBPQ -> keywords();
      case JDBC -> "jdbc:postgresql://" + path(encoded(login.database())) + query(withUser());
      case DJANGO -> django();
      case URI -> uri();
    };
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>(DriverSettings.of(driver, to));
    if (login.hasTls()) {
      // For node-postgres, require would mean verify-full.
      settings.put("sslmode", driver == Driver.NODE_POSTGRES ? "no-verify" : "require");
    }
    login
        .rootCertificate()
        .ifPresent(file -> {
          settings.put("sslmode", "verify-full");
          settings.put("sslrootcert", file);
        });
    return settings;
  }

  private Map<String, String> withUser() {
    Map<String, String> all = new LinkedHashMap<>();
    login.user().ifPresent(user -> all.put("user", user));
    all.putAll(settings());
    return all;
  }

  /** Returns all parameters in the way that libpq takes them. */
  private Map<String, String> parameters() {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("host", hosts());
    all.put("port", ports());
    all.put("dbname", login.database());
    all.putAll(withUser());
    return all;
  }

  private String keywords() {
    return parameters().entrySet().stream()
        .map(each -> each.getKey() + "=" + quoted(each.getValue()))
        .collect(Collectors.joining(" "));
  }

  private String uri() {
    String database = encoded(login.database());
    return switch (driver) {
      // SQLAlchemy accepts a list of hosts only in the URI's query string, and SQLAlchemy 2.0 does
      // not percent-decode a database name in the path. All parameters therefore go into the query
      // string.
      case SQLALCHEMY -> "postgresql+psycopg:///" + query(parameters());
      // So does Rails, in which an empty host after two slashes would override that list.
      case RAILS -> "postgresql:" + database + query(parameters());
      // node-postgres leaves these characters of the path encoded.
      case NODE_POSTGRES -> uriWithUserInfo(unescaped(database, ";/:@&=+$,"));
      // postgres.js 3 reads the user name only from the part of the URI before the @.
      case POSTGRES_JS, ASYNCPG -> uriWithUserInfo(database);
      case LIBPQ, PGX, PGJDBC, DJANGO -> "postgresql://" + path(database) + query(withUser());
    };
  }

  private String uriWithUserInfo(String database) {
    String user = login.user().map(name -> encoded(name) + "@").orElse("");
    return "postgresql://" + user + path(database) + query(settings());
  }

  /** Returns an entry of {@code DATABASES} that is valid as Python and as JSON. */
  private String django() {
    Map<String, String> entry = new LinkedHashMap<>();
    entry.put("ENGINE", "django.db.backends.postgresql");
    entry.put("HOST", hosts());
    entry.put("PORT", ports());
    entry.put("NAME", login.database());
    login.user().ifPresent(user -> entry.put("USER", user));
    // QuerySet.iterator() would otherwise use a cursor that outlives its transaction.
    String cursors =
        to.isPooled() && to.purpose() != Purpose.SESSION
            ? ", \"DISABLE_SERVER_SIDE_CURSORS\": 1"
            : "";
    return "{%s%s, \"OPTIONS\": {%s}}".formatted(items(entry), cursors, items(settings()));
  }

  private static String items(Map<String, String> values) {
    return values.entrySet().stream()
        .map(each ->
            "\"%s\": \"%s\""
                .formatted(each.getKey(), each.getValue().replaceAll("[\\\\\"]", "\\\\$0")))
        .collect(Collectors.joining(", "));
  }

  private String hosts() {
    return eachServer(Endpoint::host);
  }

  private String ports() {
    return eachServer(server -> String.valueOf(server.port()));
  }

  private String path(String database) {
    return eachServer(server -> inUri(server.host()) + ":" + server.port()) + "/" + database;
  }

  private String inUri(String host) {
    if (!host.contains(":")) {
      return host;
    }
    // pgjdbc compares this text with the certificate's address, which Java writes out in full, so a
    // JDBC URL gets the unabbreviated IPv6 address.
    Optional<InetAddress> full = IpAddresses.ipv6(host).filter(_ -> form == Driver.Form.JDBC);
    return "[" + full.map(InetAddress::getHostAddress).orElse(host) + "]";
  }

  private String eachServer(Function<Endpoint, String> part) {
    return DriverSettings.servers(driver, to).stream().map(part).collect(Collectors.joining(","));
  }

  private static String query(Map<String, String> values) {
    return values.isEmpty()
        ? ""
        : values.entrySet().stream()
            .map(each -> each.getKey() + "=" + unescaped(encoded(each.getValue()), "/,:"))
            .collect(Collectors.joining("&", "?", ""));
  }

  private static String quoted(String value) {
    return value.matches("[\\w.,:/-]+") ? value : Quote.conninfo(value);
  }

  private static String encoded(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private static String unescaped(String encoded, String characters) {
    String text = encoded;
    for (int i = 0; i < characters.length(); i++) {
      char next = characters.charAt(i);
      text = text.replace("%%%02X".formatted((int) next), String.valueOf(next));
    }
    return text;
  }
}
