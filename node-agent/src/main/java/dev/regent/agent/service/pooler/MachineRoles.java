package dev.regent.agent.service.pooler;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.protocol.pooler.PoolerReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Invites application machines, lets them join, and removes them. An application machine is a
 * machine outside the cluster that runs its own pooler ({@link ApplicationPooler}). Each one logs
 * in with a PostgreSQL role of its own.
 */
public final class MachineRoles {
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(30);
  private static final Duration REMOVAL_LIMIT = Duration.ofSeconds(5);
  private static final Duration STEP = Duration.ofMillis(50);
  private static final Duration INVITATION_LIFETIME = Duration.ofHours(1);

  private MachineRoles() {}

  /**
   * Creates the role of a machine, with a password that is valid for an hour and can be used to
   * join only once.
   *
   * @param roles the roles that may log in through the machine's pooler
   * @return the invitation, which is a key with that password. It is empty if the machine has
   *     joined already, in which case only its list of roles is replaced.
   */
  public static Optional<MachineKey> invite(
      PostgresSettings local, Endpoint primary, String name, List<String> roles)
      throws JobFailed, IOException {
    MachineKey key = MachineKey.make(local.database(), name, servers(local));
    Sql role = Sql.identifier(key.role());
    try (SqlSession sql = connect(local, primary)) {
      requireUsable(sql, roles);
      Sql comment = Sql.of("COMMENT ON ROLE ? IS ?", role, sql.value("SELECT ?", Sql.array(roles)));
      if (sql.isTrue(
          "SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = ? AND rolvaliduntil = 'infinity')",
          key.role())) {
        sql.run(comment);
        return Optional.empty();
      }
      requireRoom(sql);
      sql.run(
          "DROP ROLE IF EXISTS ?; CREATE ROLE ? LOGIN CONNECTION LIMIT 12 IN ROLE ? PASSWORD ?"
              + " VALID UNTIL ?; ?; ALTER ROLE ? SET log_statement = none;"
              + " ALTER ROLE ? SET log_min_duration_statement = -1",
          role,
          role,
          Sql.identifier(RolePasswords.POOLER_GROUP),
          key.verifier(),
          sql.value("SELECT now() + ?::interval", INVITATION_LIFETIME),
          comment,
          role,
          role);
      return Optional.of(key);
    }
  }

  private static void requireUsable(SqlSession sql, List<String> roles)
      throws JobFailed, IOException {
    for (String role : roles) {
      if (!sql.isTrue(
          "SELECT EXISTS (SELECT FROM pg_authid WHERE rolname = ? AND ?)",
          role,
          PoolerSchema.POOLED_ROLE)) {
        throw new IOException(
            ("the role %s cannot use a pooler; it must exist, have LOGIN and a SCRAM-SHA-256"
                    + " password, and not be a superuser")
                .formatted(Quote.forMessage(role)));
      }
    }
  }

  private static void requireRoom(SqlSession sql) throws JobFailed, IOException {
    if (sql.isTrue(
        "SELECT count(*) >= ? FROM pg_auth_members WHERE roleid = to_regrole(?)",
        PoolerReport.MOST_MACHINES,
        RolePasswords.POOLER_GROUP)) {
      throw new IOException(
          "a cluster can have %d application machines; remove one with regent pooler remove"
              .formatted(PoolerReport.MOST_MACHINES));
    }
  }

  /**
   * Drops the role of a machine, and ends its sessions on every data node.
   *
   * @return each data node on which the role or a session of it may remain, with the reason
   */
  public static List<String> remove(PostgresSettings local, Endpoint primary, String name)
      throws JobFailed, IOException {
    String role = MachineKey.ROLE_PREFIX + name;
    String oid;
    try (SqlSession sql = connect(local, primary)) {
      oid =
          sql.rows("SELECT oid FROM pg_roles WHERE rolname = ?", role).stream()
              .findFirst()
              .orElseThrow(() -> new IOException("there is no application machine " + name))
              .getFirst();
      sql.run("ALTER ROLE ? NOLOGIN", Sql.identifier(role));
      sql.run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = ?", role);
      sql.run("DROP OWNED BY ?; DROP ROLE ?", Sql.identifier(role), Sql.identifier(role));
    }
    List<String> unconfirmed = new ArrayList<>();
    for (Peer server : servers(local)) {
      try (SqlSession sql = connect(local, server.endpoint())) {
        if (!new Waits(System::nanoTime).until(() -> isGone(sql, oid), STEP, REMOVAL_LIMIT)) {
          unconfirmed.add(server.node() + " (it still has the role or a session of it)");
        }
      } catch (JobFailed failed) {
        unconfirmed.add("%s (%s)".formatted(server.node(), failed.getMessage()));
      }
    }
    return unconfirmed;
  }

  /**
   * Ends the sessions of a dropped role, which PostgreSQL leaves running. Returns whether both the
   * role and its sessions are gone from this server.
   */
  private static boolean isGone(SqlSession sql, String oid) throws JobFailed {
    return sql.isTrue(
        "SELECT count(pg_terminate_backend(pid)) = 0"
            + " AND NOT EXISTS (SELECT FROM pg_roles WHERE oid = ?::oid)"
            + " FROM pg_stat_activity WHERE usesysid = ?::oid",
        oid,
        oid);
  }

  /**
   * Opens a session whose commits wait for the synchronous standby, so that a failover cannot undo
   * them.
   */
  private static SqlSession connect(PostgresSettings local, Endpoint server) throws JobFailed {
    Sessions sessions = new Sessions(local);
    SqlSession sql = sessions.on(server.equals(local.endpoint()) ? sessions.own() : server);
    sql.answerWithin(COMMIT_LIMIT).run("SET synchronous_commit = on; SET statement_timeout = 0");
    return sql;
  }

  private static List<Peer> servers(PostgresSettings local) {
    return Stream.concat(
            Stream.of(new Peer(local.node(), local.endpoint())), local.peers().stream())
        .toList();
  }

  /**
   * Exchanges an invitation for a key that only this machine knows, and stores that key.
   *
   * @return the first of the pooler's ports
   */
  public static int join(MachineKey invitation, Path file) throws IOException {
    List<String> failures = new ArrayList<>();
    for (Peer server : invitation.servers()) {
      try (SqlSession sql = invitation.connect(server.endpoint()).answerWithin(COMMIT_LIMIT)) {
        RouteNotice notice = ServerWatch.ask(server.node(), sql, "regent setup").notice();
        if (notice.offer() == RouteNotice.Offer.WRITES) {
          accept(
              sql,
              MachineKey.make(invitation.database(), invitation.name(), notice.servers()),
              notice,
              file);
          return notice.plan().port();
        }
        failures.add(server.node() + " is not the primary");
      } catch (JobFailed failed) {
        failures.add(server.node() + ": " + failed.getMessage());
      }
    }
    throw new IOException(
        "no primary has accepted the token, which is valid for one hour and one machine: "
            + String.join("; ", failures));
  }

  /**
   * Stores the new key, and changes the role's password from that of the invitation to that of the
   * new key. The change is committed last, so the invitation stays valid if this machine cannot run
   * a pooler or store its key.
   */
  private static void accept(SqlSession sql, MachineKey key, RouteNotice notice, Path file)
      throws JobFailed, IOException {
    for (PoolerPort kind : PoolerPort.values()) {
      PgBouncerProgram.requireStartable(ApplicationPooler.HOST, notice.plan().port(kind));
    }
    sql.run("BEGIN; SELECT regent_pooler.accept(?)", key.verifier());
    key.write(file);
    sql.run("COMMIT");
  }
}
