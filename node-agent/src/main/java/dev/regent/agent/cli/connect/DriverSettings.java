package dev.regent.agent.cli.connect;

import dev.regent.protocol.Endpoint;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings with which a driver finds the right server and gives up on a lost one. Most drivers
 * send an unknown setting to the server, which refuses the login, so each driver gets only the
 * settings that it knows.
 */
final class DriverSettings {
  private DriverSettings() {}

  /**
   * Returns the servers in the order in which the driver should try them. A list of poolers is
   * given twice in a row. During a switchover a pooler makes logins wait, and that wait counts
   * against {@code connect_timeout}. The timeout must stay short so that a lost machine is skipped
   * quickly, so it is the second pass through the list that gives the switchover the time that it
   * needs. pgjdbc needs no second pass, because its timeout covers only the TCP handshake.
   */
  static List<Endpoint> servers(Driver driver, Destination to) {
    return to.isPooled() && to.isList() && driver != Driver.PGJDBC
        ? Collections.nCopies(2, to.servers()).stream().flatMap(List::stream).toList()
        : to.servers();
  }

  static Map<String, String> of(Driver driver, Destination to) {
    return switch (driver) {
      case LIBPQ, SQLALCHEMY, DJANGO, RAILS -> libpq(to);
      case PGJDBC -> pgjdbc(to);
      case PGX -> roleAndTimeout(to);
      case POSTGRES_JS -> postgresJs(to);
      case ASYNCPG -> role(to);
      case NODE_POSTGRES -> Map.of();
    };
  }

  private static Map<String, String> role(Destination to) {
    String role = to.purpose() == Purpose.READ ? "prefer-standby" : "read-write";
    return to.needsRoleCheck() ? Map.of("target_session_attrs", role) : Map.of();
  }

  private static Map<String, String> roleAndTimeout(Destination to) {
    Map<String, String> settings = new LinkedHashMap<>(role(to));
    settings.put("connect_timeout", connectTimeout(to));
    return settings;
  }

  /**
   * Returns the connection timeout in seconds. It is longer if there is no other host to try,
   * because a new connection may then as well wait for the end of a failover.
   */
  private static String connectTimeout(Destination to) {
    return to.isList() ? "2" : "10";
  }

  private static Map<String, String> libpq(Destination to) {
    Map<String, String> settings = roleAndTimeout(to);
    // tcp_user_timeout would also abort a COPY while the server is too busy to read its data, so it
    // is not set for sessions with long statements, such as migrations.
    if (to.purpose() != Purpose.SESSION) {
      settings.put("tcp_user_timeout", "10000");
    }
    settings.put("keepalives_idle", "5");
    settings.put("keepalives_interval", "2");
    settings.put("keepalives_count", "3");
    return settings;
  }

  private static Map<String, String> postgresJs(Destination to) {
    Map<String, String> settings = roleAndTimeout(to);
    settings.put("keep_alive", "2");
    // By default, postgres.js lets the pause between two connection attempts grow to 20 s during a
    // failover.
    settings.put("backoff", "0.25");
    return settings;
  }

  private static Map<String, String> pgjdbc(Destination to) {
    Map<String, String> settings = new LinkedHashMap<>();
    if (to.needsRoleCheck()) {
      settings.put(
          "targetServerType", to.purpose() == Purpose.READ ? "preferSecondary" : "primary");
      settings.put("hostRecheckSeconds", "2");
    }
    // Since pgjdbc 42.7.11, all hosts share one connectTimeout. In a fixed order, a lost first host
    // would use it up at every attempt, so the order is randomized.
    if (to.isList()) {
      settings.put("loadBalanceHosts", "true");
      // HikariCP opens one connection at a time, so one hanging login would starve the whole pool.
      settings.put("loginTimeout", "10");
    }
    settings.put("connectTimeout", connectTimeout(to));
    settings.put("tcpKeepAlive", "true");
    // socketTimeout keeps a client from waiting forever for a lost machine, but it also aborts slow
    // statements. It is therefore omitted for sessions with long statements, and where something
    // else ends that wait: the node that takes a virtual IP address over, or a local pooler. With
    // TLS, the client waits twice this long, because closing the socket takes another timeout.
    boolean endsOtherwise = to.route().resetsConnections() || to.route() == Route.LOCAL_POOLER;
    if (to.purpose() != Purpose.SESSION && !endsOtherwise) {
      settings.put("socketTimeout", "30");
    }
    return settings;
  }
}
