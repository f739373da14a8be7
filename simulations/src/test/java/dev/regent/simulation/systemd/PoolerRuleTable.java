package dev.regent.simulation.systemd;

import java.util.List;

/**
 * A table of pg_hba.conf rules, each for a role or database of its own, with what PostgreSQL and
 * the pooler must do with the client on the witness's machine. A rule that admits everyone follows
 * each one, so a rule that the pooler skipped would show.
 */
final class PoolerRuleTable {
  static final List<Row> ROWS =
      List.of(
          new Row("host all ROLE CLIENT/32 scram-sha-256", "yyyy"),
          new Row("host all ROLE CLIENT/32 md5", "yyyy"),
          new Row("host all ROLE CLIENT/32 reject", "nnnn"),
          new Row("host all ROLE CLIENT 255.255.255.255 reject", "nnnn"),
          new Row("host all ROLE CLIENT/31 reject", "nnnn"),
          new Row("host all ROLE 192.0.2.255/24 reject", "nnnn"),
          new Row("host all ROLE 198.51.100.0/24 reject", "yyyy"),
          new Row("hostssl all ROLE CLIENT/32 reject", "nyny"),
          new Row("hostnossl all ROLE CLIENT/32 reject", "ynyn"),
          new Row("hostnogssenc all ROLE CLIENT/32 reject", "nnnn"),
          new Row("host \"all\" ROLE CLIENT/32 reject", "yyyy"),
          new Row("host a\"l\"l ROLE CLIENT/32 reject", "nnnn"),
          new Row("host replication ROLE CLIENT/32 reject", "yyyy"),
          new Row("host all nobody, ROLE CLIENT/32 reject", "nnnn"),
          new Row("host all ROLE \\\n CLIENT/32 reject", "nnnn"),
          new Row("host all ROLE w reject", "nnnn"),
          new Row("host all ROLE samenet scram-sha-256", "yynn"),
          new Row("host all ROLE CLIENT/32 trust", "yynn"),
          new Row("hostssl all ROLE CLIENT/32 cert", "nyny"),
          new Row("hostssl all ROLE CLIENT/32 scram-sha-256 clientcert=verify-ca", "nyny"),
          new Row("host DATABASE +staff CLIENT/32 reject", "nnnn"),
          new Row("host DATABASE /^r CLIENT/32 reject", "nnnn"));

  private PoolerRuleTable() {}

  /**
   * One rule.
   *
   * @param admitted y or n for four logins: to PostgreSQL with and without TLS, and then to the
   *     pooler with and without TLS
   */
  record Row(String rule, String admitted) {
    String role() {
      return "r" + ROWS.indexOf(this);
    }

    String database() {
      return rule.contains("DATABASE") ? "d" + ROWS.indexOf(this) : "postgres";
    }

    String creation() {
      return "CREATE ROLE %s LOGIN PASSWORD 'secret' IN ROLE staff;\n".formatted(role())
          + (rule.contains("DATABASE") ? "CREATE DATABASE %s;\n".formatted(database()) : "");
    }

    String rules(String client) {
      return (rule + "\nhost all ROLE all scram-sha-256\n")
          .replace("ROLE", role())
          .replace("DATABASE", database())
          .replace("CLIENT", client);
    }
  }
}
