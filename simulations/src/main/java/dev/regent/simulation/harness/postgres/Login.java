package dev.regent.simulation.harness.postgres;

/** Who connects, and to which database of PostgreSQL. */
public record Login(String user, String password, String database) {
  @Override
  public String toString() {
    return user + "@" + database;
  }
}
