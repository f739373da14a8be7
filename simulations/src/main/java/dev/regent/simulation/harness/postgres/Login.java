package dev.regent.simulation.harness.postgres;

/** A user, a password and the PostgreSQL database to connect to. */
public record Login(String user, String password, String database) {
  @Override
  public String toString() {
    return user + "@" + database;
  }
}
