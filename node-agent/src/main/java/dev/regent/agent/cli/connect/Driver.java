package dev.regent.agent.cli.connect;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A client library, and the forms of a connection string that it accepts. */
public enum Driver {
  LIBPQ(List.of("psql", "libpq", "psycopg"), List.of(Form.LIBPQ, Form.URI)),
  PGJDBC(List.of("pgjdbc", "flyway", "liquibase"), List.of(Form.JDBC)),
  SQLALCHEMY(List.of("sqlalchemy"), List.of(Form.URI)),
  DJANGO(List.of("django"), List.of(Form.DJANGO)),
  RAILS(List.of("rails"), List.of(Form.URI)),
  NODE_POSTGRES(List.of("node-postgres"), List.of(Form.URI)),
  PGX(List.of("pgx"), List.of(Form.LIBPQ, Form.URI)),
  ASYNCPG(List.of("asyncpg"), List.of(Form.URI)),
  POSTGRES_JS(List.of("postgres.js"), List.of(Form.URI));

  /** The syntax of a connection string. */
  public enum Form {
    LIBPQ,
    URI,
    JDBC,
    /** An entry of Django's {@code DATABASES}. */
    DJANGO
  }

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> names;

  @SuppressWarnings("ImmutableEnumChecker")
  private final List<Form> forms;

  Driver(List<String> names, List<Form> forms) {
    this.names = names;
    this.forms = forms;
  }

  /** Returns the values of {@code --driver}. */
  public static List<String> allNames() {
    return Arrays.stream(values()).flatMap(driver -> driver.names.stream()).toList();
  }

  public static Optional<Driver> named(String name) {
    return Arrays.stream(values()).filter(driver -> driver.names.contains(name)).findFirst();
  }

  /** Returns whether the program of this name migrates schemas with session locks or settings. */
  public static boolean needsSession(String name) {
    return List.of("rails", "flyway", "liquibase").contains(name);
  }

  /** Returns the forms that the driver accepts, the usual one first. */
  public List<Form> forms() {
    return forms;
  }

  /**
   * Returns whether the timeouts in the connection string keep this driver from hanging on a lost
   * host in a list of hosts.
   */
  boolean recoversWithList() {
    return switch (this) {
      case LIBPQ, PGJDBC, SQLALCHEMY, DJANGO, RAILS -> true;
      case NODE_POSTGRES, ASYNCPG, PGX, POSTGRES_JS -> false;
    };
  }

  /** Says why a list of hosts is of no use to this driver, if that is so. */
  Optional<String> whyNoList() {
    return switch (this) {
      case NODE_POSTGRES -> Optional.of("node-postgres accepts only one host");
      case ASYNCPG ->
          Optional.of(
              "asyncpg does not try the next host of a list while the first one is silent or"
                  + " cannot accept connections");
      case LIBPQ, PGJDBC, SQLALCHEMY, DJANGO, RAILS, PGX, POSTGRES_JS -> Optional.empty();
    };
  }
}
