package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.health.Observer;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.process.SessionOptions;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SaltedPasswords;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.sql.WalSenderLimit;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.report.ProblemCode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Opens the agent's sessions. Two are kept open: one for probes, and one for jobs.
 *
 * <p>These two are WAL sender sessions on a database ({@code replication=database}). They accept
 * both SQL and IDENTIFY_SYSTEM, and count against max_wal_senders instead of max_connections. A
 * server whose clients have taken every connection can therefore still be monitored and promoted.
 *
 * <p>Each of the two serves one thread at a time: {@link Observer} uses one, and the running job
 * the other.
 */
public final class Sessions implements AutoCloseable {

  /** The agent's statements have short timeouts, and stay out of the server's log. */
  private static final String OPTIONS =
      " -c statement_timeout=800 -c lock_timeout=500 -c client_min_messages=error"
          + " -c log_statement=none -c log_min_duration_statement=-1 -c log_duration=off"
          + " -c log_replication_commands=off"
          + " -c log_disconnections=off -c pgaudit.log=none -c auto_explain.log_min_duration=-1";

  private static final String TRANSACTION_TIMEOUT = "25P04";
  private static final String INVALID_PASSWORD = "28P01";
  private static final int LOGIN_ATTEMPTS = 5;

  private final PostgresSettings settings;
  private final Predicate<Endpoint> isExcluded;
  private Optional<SqlSession> observing = Optional.empty();
  private Optional<SqlSession> working = Optional.empty();
  private volatile boolean wasIdle;

  /**
   * The {@link MaintenanceDatabase}, in which Regent does its own work, that the last check of this
   * node's catalog found to be the best available one.
   */
  private volatile String preferred = MaintenanceDatabase.USUAL;

  /** The database in which a login to this node's server is tried first. */
  private volatile String first = MaintenanceDatabase.USUAL;

  static {
    SaltedPasswords.install();
  }

  public Sessions(PostgresSettings settings) {
    this(settings, _ -> false);
  }

  /**
   * Creates an instance that opens no session on the server of an excluded node, which is a node
   * whose keys an operator has revoked (K6).
   */
  Sessions(PostgresSettings settings, Predicate<Endpoint> isExcluded) {
    this.settings = settings;
    this.isExcluded = isExcluded;
  }

  boolean isExcluded(Endpoint server) {
    return isExcluded.test(server);
  }

  /** Fails if the server belongs to an excluded node (K6). It never blocks. */
  public void requireNotExcluded(Endpoint server) throws JobFailed {
    if (isExcluded(server)) {
      throw JobFailed.retry(
          ProblemCode.UPSTREAM_UNREACHABLE, "the node at " + server + " has been excluded");
    }
  }

  /** Returns the session for probes, and reopens it if it was lost. */
  public SqlSession observing() throws JobFailed {
    if (observing.filter(this::isElsewhere).isPresent()) {
      dropObserving();
    }
    observing = Optional.of(usable(observing));
    return observing.get();
  }

  /**
   * Returns the maintenance database for long-lived sessions and for other programs. It is never
   * template1.
   */
  public String maintenanceDatabase() {
    String known = preferred;
    return known.equals(MaintenanceDatabase.LAST_RESORT) ? MaintenanceDatabase.SUBSTITUTE : known;
  }

  /** Makes the next logins begin in this database. */
  public void prefer(String database) {
    preferred = database;
    first = database;
  }

  /**
   * Makes the next logins try another database first, until {@link #prefer} is called. DROP
   * DATABASE blocks the logins to the dropped database for as long as its checkpoint takes, which
   * would otherwise look like a server that hangs.
   */
  public void tryAnotherDatabase() {
    first =
        first.equals(MaintenanceDatabase.LAST_RESORT)
            ? MaintenanceDatabase.USUAL
            : MaintenanceDatabase.LAST_RESORT;
  }

  /**
   * Returns whether a session that is kept open should be opened again, because its database is
   * neither the preferred one nor the one that logins try first.
   */
  boolean isElsewhere(SqlSession session) {
    return !session.database().equals(first) && !session.database().equals(preferred);
  }

  synchronized boolean isWorkingElsewhere() {
    return working.filter(this::isElsewhere).isPresent();
  }

  public boolean isObserving() {
    return observing.isPresent();
  }

  /**
   * Marks the jobs' session to be tested before its next use, since it may have ended unnoticed
   * between jobs. Never blocks.
   */
  public void beginJob() {
    wasIdle = true;
  }

  /** Returns the session of the running job, and reopens it if it was lost. */
  public synchronized SqlSession working() throws JobFailed {
    if (wasIdle) {
      wasIdle = false;
      if (working.filter(SqlSession::answers).isEmpty()) {
        dropWorking();
      }
    }
    working = Optional.of(usable(working));
    return working.get();
  }

  /** Opens a new local session, which has all settings that the postmaster has read. */
  public SqlSession fresh() throws JobFailed {
    return on(own());
  }

  /** Opens a local session beside the running job's, even if clients have taken all connections. */
  public SqlSession beside() throws JobFailed {
    return fresh();
  }

  /** Opens a WAL sender session on a peer's server. */
  public SqlSession remote(Endpoint endpoint) throws JobFailed {
    return replication(endpoint);
  }

  /** Opens a session that, unlike Regent's others, loads {@code session_preload_libraries}. */
  public SqlSession likeClient(Endpoint endpoint, Duration limit) throws JobFailed {
    Properties properties = new Properties();
    properties.setProperty(
        "options",
        options().replace(SessionOptions.NO_LIBRARIES, "")
            + " -c statement_timeout=%d -c lock_timeout=%<d".formatted(limit.toMillis()));
    properties.setProperty("connectTimeout", Long.toString(limit.toSeconds()));
    properties.setProperty("socketTimeout", Long.toString(limit.toSeconds()));
    return open(endpoint, properties).answerWithin(limit);
  }

  public void dropObserving() {
    observing.ifPresent(SqlSession::close);
    observing = Optional.empty();
  }

  public synchronized void dropWorking() {
    working.ifPresent(SqlSession::close);
    working = Optional.empty();
  }

  @Override
  public void close() {
    dropObserving();
    dropWorking();
  }

  private SqlSession usable(Optional<SqlSession> held) throws JobFailed {
    return held.isPresent() && !held.get().isBroken() ? held.get() : replication(own());
  }

  /** Returns the address at which this agent reaches its own server. */
  public Endpoint own() {
    String listens = settings.extraSettings().getOrDefault("listen_addresses", "*");
    boolean onLoopback =
        Arrays.stream(listens.split(","))
            .map(String::strip)
            .anyMatch(Set.of("*", "0.0.0.0", "localhost", "127.0.0.1")::contains);
    return onLoopback ? new Endpoint("127.0.0.1", settings.endpoint().port()) : settings.endpoint();
  }

  /**
   * Returns the session options. The local major version determines them even for peers, whose
   * servers have the same version.
   */
  private String options() {
    int major = Versions.of(Layout.of(settings));
    return SessionOptions.forSuperuser(major)
        + OPTIONS
        + (major >= 13 ? " -c log_min_duration_sample=-1" : "");
  }

  private static Properties walSender() {
    Properties properties = new Properties();
    properties.setProperty("replication", "database");
    return properties;
  }

  public void requireTrusted(Endpoint endpoint) throws JobFailed {
    if (!settings.trusts(endpoint)) {
      throw JobFailed.retry(
          ProblemCode.UNKNOWN_SERVER,
          "%s is not among the data-nodes in the cluster.conf of %s; add it if it is a data node"
              .formatted(endpoint, settings.node()));
    }
  }

  /** A session in a server's {@link MaintenanceDatabase}. */
  public SqlSession on(Endpoint endpoint) throws JobFailed {
    return MaintenanceDatabase.open(firstOn(endpoint), database -> in(endpoint, database));
  }

  private String firstOn(Endpoint endpoint) {
    return endpoint.equals(own()) ? first : maintenanceDatabase();
  }

  /** A session in one database. It uses a WAL sender if clients have taken all connections. */
  public SqlSession in(Endpoint endpoint, String database) throws JobFailed {
    if (database.indexOf(SqlSession.UNREADABLE) >= 0) {
      throw JobFailed.stop(
          ProblemCode.SQL_FAILED,
          "Regent cannot connect to database %s, because its name is not valid UTF-8; rename it"
              .formatted(Quote.forMessage(database)));
    }
    try {
      return open(endpoint, database, new Properties());
    } catch (JobFailed.Sql refused) {
      requireFull(refused);
      return open(endpoint, database, walSender());
    }
  }

  /**
   * Opens an ordinary session, never a WAL sender session. A session that is held for long must not
   * use up a WAL sender that a standby needs.
   */
  SqlSession ordinary(Endpoint endpoint) throws JobFailed {
    return open(endpoint, new Properties());
  }

  /**
   * Opens a WAL sender session. If all WAL senders are in use, it first disconnects another
   * replication client.
   */
  private SqlSession replication(Endpoint endpoint) throws JobFailed {
    try {
      return open(endpoint, walSender());
    } catch (JobFailed.Sql refused) {
      requireFull(refused);
      try (SqlSession ordinary = ordinary(endpoint)) {
        WalSenderLimit.makeRoom(ordinary, 1);
      }
      return open(endpoint, walSender());
    }
  }

  private static void requireFull(JobFailed.Sql refused) throws JobFailed {
    if (!refused.state().equals(JobFailed.Sql.TOO_MANY_CONNECTIONS)) {
      throw refused;
    }
  }

  /**
   * Opens a session in the first usable maintenance database. Each attempt gets a copy of the
   * properties, because a login adds to them.
   */
  private SqlSession open(Endpoint endpoint, Properties properties) throws JobFailed {
    return MaintenanceDatabase.open(
        firstOn(endpoint), database -> open(endpoint, database, (Properties) properties.clone()));
  }

  private SqlSession open(Endpoint endpoint, String database, Properties properties)
      throws JobFailed {
    properties.setProperty("user", RolePasswords.SUPERUSER_ROLE);
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("allowEncodingChanges", "true");
    properties.setProperty("assumeMinServerVersion", "13");
    properties.setProperty("ApplicationName", "regent_agent");
    properties.putIfAbsent("options", options());
    properties.putIfAbsent("connectTimeout", "1");
    properties.putIfAbsent("socketTimeout", "1");
    properties.setProperty("tcpKeepAlive", "true");
    properties.setProperty("sslmode", "disable");
    properties.setProperty("gssEncMode", "disable");
    if (!endpoint.equals(own())) {
      requireTrusted(endpoint);
      requireNotExcluded(endpoint);
      properties.setProperty(
          "options", properties.getProperty("options") + " " + RegentSettings.KEEPALIVES);
      properties.putAll(new ServerTls(settings).properties());
    }
    return logIn(Quote.jdbcUrl(endpoint, database), properties);
  }

  private SqlSession logIn(String url, Properties properties) throws JobFailed {
    Iterator<String> passwords = settings.passwords().toTry().iterator();
    while (true) {
      properties.setProperty("password", passwords.next());
      try {
        return connect(url, properties);
      } catch (JobFailed.Sql refused) {
        if (!passwords.hasNext() || !refused.state().equals(INVALID_PASSWORD)) {
          throw refused;
        }
      }
    }
  }

  /**
   * Connects, and retries if the server's own transaction_timeout ends a slow login. That can
   * happen because a login is a transaction that begins before PostgreSQL reads the connection's
   * options.
   */
  private static SqlSession connect(String url, Properties properties) throws JobFailed {
    for (int attempt = 1; ; attempt++) {
      try {
        return SqlSession.open(url, properties).answerWithin(SqlSession.ANSWER);
      } catch (SQLException failed) {
        if (attempt == LOGIN_ATTEMPTS || !TRANSACTION_TIMEOUT.equals(failed.getSQLState())) {
          throw SqlSession.failure("connect to " + url, failed);
        }
      }
    }
  }
}
