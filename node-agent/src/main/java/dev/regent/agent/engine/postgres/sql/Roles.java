package dev.regent.agent.engine.postgres.sql;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.sql.Sql;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.util.PasswordUtil;

/**
 * Defines Regent's three roles: its superuser, the replication role and the role for pg_rewind.
 * They can become outdated when another cluster's roles are restored or passwords are rotated. The
 * correct passwords are those in {@code secrets}, which come from the password files.
 */
public record Roles(RolePasswords secrets) {
  private static final List<Sql> REWIND_FUNCTIONS =
      List.of(
          Sql.of("pg_catalog.pg_ls_dir(text, boolean, boolean)"),
          Sql.of("pg_catalog.pg_stat_file(text, boolean)"),
          Sql.of("pg_catalog.pg_read_binary_file(text)"),
          Sql.of("pg_catalog.pg_read_binary_file(text, bigint, bigint, boolean)"));

  private static final Pattern VERIFIER =
      Pattern.compile("SCRAM-SHA-256\\$([1-9][0-9]{0,8}):([A-Za-z0-9+/=]+)\\$.*");

  /** One of the roles, with the attribute that it needs. */
  private record Role(String name, Sql attribute, String password) {
    Sql create() {
      return Sql.of("CREATE ROLE ?", definition());
    }

    Sql alter() {
      return Sql.of("ALTER ROLE ?", definition());
    }

    /**
     * Returns the role's name and options. They contain a SCRAM verifier, so that no statement
     * contains the password.
     */
    private Sql definition() {
      return Sql.of(
          "? ? LOGIN CONNECTION LIMIT -1 VALID UNTIL 'infinity' PASSWORD ?",
          Sql.identifier(name),
          attribute,
          PasswordUtil.encodeScramSha256(password.toCharArray()));
    }
  }

  private List<Role> all() {
    return List.of(
        new Role(RolePasswords.SUPERUSER_ROLE, Sql.of("SUPERUSER"), secrets.superuser()),
        new Role(RolePasswords.REPLICATION_ROLE, Sql.of("REPLICATION"), secrets.replication()),
        new Role(RolePasswords.REWIND_ROLE, Sql.of("NOSUPERUSER"), secrets.rewind()));
  }

  /** Creates the roles in a database cluster that has none of them. Each statement is one line. */
  public List<Sql> creation() {
    List<Sql> statements = new ArrayList<>(all().stream().map(Role::create).toList());
    statements.addAll(grants());
    return statements;
  }

  /** Returns the statements that let the agent log in again, by creating or correcting its role. */
  public List<Sql> ownLogin() {
    return ensured(all().getFirst());
  }

  /** Creates or corrects all three roles. */
  public List<Sql> ensured() {
    List<Sql> statements = new ArrayList<>();
    all().forEach(role -> statements.addAll(ensured(role)));
    statements.addAll(grants());
    return statements;
  }

  private static List<Sql> ensured(Role role) {
    Sql create =
        Sql.of(
            "BEGIN IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = ?)"
                + " THEN CREATE ROLE ?; END IF; END",
            role.name(),
            Sql.identifier(role.name()));
    return List.of(Sql.of("DO ?", create.text()), role.alter());
  }

  /** Returns a row for each of the roles that exists. */
  public List<List<String>> seen(SqlSession session) throws JobFailed {
    return session.rows(
        "SELECT rolname, rolcanlogin AND rolconnlimit = -1"
            + " AND coalesce(rolvaliduntil > now() + '1 day', true),"
            + " CASE WHEN rolsuper THEN 'SUPERUSER' WHEN rolreplication THEN 'REPLICATION'"
            + " ELSE 'NOSUPERUSER' END, rolpassword"
            + " FROM pg_authid WHERE rolname = ANY (?) ORDER BY rolname",
        Sql.array(RolePasswords.ROLES));
  }

  /**
   * Grants what pg_rewind needs on its source, if any of it is missing. That includes CONNECT on
   * the database, which hardening guides revoke from PUBLIC, and TEMPORARY, because pg_rewind 13
   * creates a temporary table.
   */
  public static void allowRewind(SqlSession primary) throws JobFailed {
    boolean lacking =
        primary.isTrue(
            "SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = ? AND NOT (?"
                + " AND has_database_privilege(oid, 'postgres', 'CONNECT')"
                + " AND has_database_privilege(oid, 'postgres', 'TEMPORARY')))",
            RolePasswords.REWIND_ROLE,
            mayCallRewindFunctions());
    if (lacking) {
      primary.run(
          "GRANT CONNECT, TEMPORARY ON DATABASE postgres TO ?",
          Sql.identifier(RolePasswords.REWIND_ROLE));
      for (Sql grant : grants()) {
        primary.run(grant);
      }
    }
  }

  private static Sql mayCallRewindFunctions() {
    return Sql.join(
        " AND ",
        REWIND_FUNCTIONS.stream()
            .map(function -> Sql.of("has_function_privilege(oid, ?, 'EXECUTE')", function.text()))
            .toList());
  }

  /**
   * Returns the statements that correct the roles, given the rows from {@link #seen}. There are
   * usually none.
   */
  public List<Sql> repair(List<List<String>> seen) {
    List<Sql> statements = new ArrayList<>();
    for (Role role : all()) {
      Optional<List<String>> row =
          seen.stream().filter(one -> one.getFirst().equals(role.name())).findFirst();
      if (row.isEmpty()) {
        statements.add(role.create());
      } else if (!isRight(role, row.get())) {
        statements.add(role.alter());
      }
    }
    if (!statements.isEmpty()) {
      statements.addAll(grants());
    }
    return statements;
  }

  private static boolean isRight(Role role, List<String> row) {
    return row.get(1).equals("t")
        && row.get(2).equals(role.attribute().text())
        && isVerifierOf(role.password(), row.get(3));
  }

  /** Whether a value of {@code rolpassword} is a SCRAM verifier of this password. */
  static boolean isVerifierOf(String password, String verifier) {
    Matcher parts = VERIFIER.matcher(verifier);
    return parts.matches()
        && PasswordUtil.encodeScramSha256(
                password.toCharArray(),
                Integer.parseInt(parts.group(1)),
                Base64.getDecoder().decode(parts.group(2)))
            .equals(verifier);
  }

  private static List<Sql> grants() {
    Sql role = Sql.identifier(RolePasswords.REWIND_ROLE);
    return REWIND_FUNCTIONS.stream()
        .map(function -> Sql.of("GRANT EXECUTE ON FUNCTION ? TO ?", function, role))
        .toList();
  }

  /** Returns whether the superuser has one of these passwords, according to {@link #seen}. */
  public static boolean superuserHasOneOf(List<String> passwords, List<List<String>> seen) {
    return seen.stream()
        .filter(row -> row.getFirst().equals(RolePasswords.SUPERUSER_ROLE))
        .anyMatch(
            row -> passwords.stream().anyMatch(password -> isVerifierOf(password, row.get(3))));
  }
}
