package dev.regent.agent.cli.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Bodies;
import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.ScriptedNode;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The choice of a route, and the syntax of each driver. */
class ConnectionStringCommandTest {
  private static final String PLAIN = Bodies.serving("b", "3.10", "2.9");
  private static final String VIP =
      PLAIN.replace("\"vip\":null", "\"vip\":\"10.0.0.100/24, 2001:db8::100/64\"");
  private static final String NAMES = "POST /api/v1/node/client-names";
  private static final String KEEPALIVES =
      "keepalives_idle=5 keepalives_interval=2 keepalives_count=3";

  private Optional<String> clientNames = Optional.empty();

  private static String pooler(String address) {
    String ports =
        Stream.of("db1", "db2")
            .map(host ->
                """
                {'host':'%1$s','port':6432,'kind':'transaction'},\
                {'host':'%1$s','port':6433,'kind':'session'},\
                {'host':'%1$s','port':6434,'kind':'read'}\
                """
                    .formatted(host))
            .collect(Collectors.joining(","));
    return "'pooler':{'port':6432,'address':%s,'ports':[%s]}".formatted(address, ports);
  }

  private Cli.Run run(String status, String... options) {
    try (ScriptedNode node = new ScriptedNode().withOrders(status)) {
      clientNames.ifPresent(body -> node.on(NAMES, 200, body));
      return Cli.run(
          Stream.concat(Stream.of("connection-string", "--url", node.url()), Stream.of(options))
              .toArray(String[]::new));
    }
  }

  private String printed(String status, String... options) {
    Cli.Run run = run(status, options);
    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
    return run.out().strip();
  }

  @Test
  void theBestRouteThatTheClusterHasIsTheDefault() {
    clientNames = Optional.of("{\"names\":[\"db.example.com\",\"10.9.9.9\"]}");
    String all = Bodies.with(pooler("'10.0.0.101/24'"), VIP);

    assertThat(printed(all)).startsWith("host=10.0.0.101 port=6432 ");
    assertThat(printed(all, "--read-only")).startsWith("host=10.0.0.101 port=6434 ");
    assertThat(printed(all, "--direct")).startsWith("host=10.0.0.100 port=5432 ");
    assertThat(printed(all, "--route", "local-pooler")).startsWith("host=localhost port=6432 ");
    assertThat(printed(all, "--route", "name", "--direct"))
        .startsWith("host=db.example.com port=5432 ");
    assertThat(printed(Bodies.with(pooler("null"), VIP), "--session"))
        .startsWith("host=db.example.com port=6433 ");
    assertThat(printed(VIP)).startsWith("host=db.example.com port=5432 ");
    clientNames = Optional.empty();
    String noAddress = Bodies.with(pooler("null"), VIP);
    assertThat(printed(noAddress)).startsWith("host=db1,db2,db1,db2 port=6432,");
    assertThat(printed(noAddress, "--driver=pgx")).startsWith("host=10.0.0.100 port=5432 ");
    assertThat(printed(noAddress, "--direct")).startsWith("host=10.0.0.100 port=5432 ");
    assertThat(printed(VIP, "--read-only")).contains("host=db1,db2 ", "=prefer-standby ");
    assertThat(printed(VIP.replace("db2:5432", "db2:5433"))).contains(" port=5432,5433 ");
  }

  @Test
  void aWorseRouteIsNotPrintedBecauseTheClientNamesAreUnknown() {
    clientNames = Optional.of("cut off");

    assertThat(run(VIP).code()).isEqualTo(ExitCodes.NO_ANSWER);
  }

  @Test
  void aListOfPoolersIsTriedTwiceWithAShortTimeout() {
    assertThat(printed(Bodies.with(pooler("null"), PLAIN)))
        .isEqualTo(
            "host=db1,db2,db1,db2 port=6432,6432,6432,6432 dbname=postgres connect_timeout=2"
                + " tcp_user_timeout=10000 "
                + KEEPALIVES
                + " sslmode=require");
  }

  @Test
  void tlsIsRequiredWhereverTheServerOffersIt() {
    String pooled = Bodies.with(pooler("'10.0.0.101/24'"), VIP);
    assertThat(printed(VIP)).doesNotContain("sslmode");
    assertThat(printed(pooled, "--route", "local-pooler")).doesNotContain("sslmode");
    assertThat(printed(pooled, "--driver", "node-postgres")).endsWith("?sslmode=no-verify");
    clientNames = Optional.of("{\"names\":[],\"certified\":null}");
    assertThat(printed(VIP)).doesNotContain("sslmode");
    clientNames = Optional.of("{\"names\":[],\"certified\":[]}");
    assertThat(printed(VIP)).endsWith(" sslmode=require");
  }

  @Test
  void djangoUsesNoServerSideCursorsWithTransactionPooling() {
    String pooled = Bodies.with(pooler("'10.0.0.101/24'"), VIP);
    assertThat(printed(pooled, "--driver", "django")).contains("DISABLE_SERVER_SIDE_CURSORS");
    assertThat(printed(pooled, "--driver", "django", "--session")).doesNotContain("CURSORS");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pgx | host=10.0.0.100 port=5432 dbname='a&b c' user='x@y' connect_timeout=10
          asyncpg | postgresql://x%40y@10.0.0.100:5432/a%26b%20c
          node-postgres | postgresql://x%40y@10.0.0.100:5432/a&b%20c
          postgres.js | postgresql://x%40y@10.0.0.100:5432/a%26b%20c?connect_timeout=10\
          &keep_alive=2&backoff=0.25
          """)
  void aDriverGetsOnlyTheSettingsThatItKnows(String driver, String expected) {
    assertThat(printed(VIP, "--driver", driver, "--dbname", "a&b c", "--user", "x@y"))
        .isEqualTo(expected);
  }

  @Test
  void theFrameworksGetLibpqsSettingsInTheirOwnSyntax() {
    assertThat(printed(PLAIN, "--driver", "sqlalchemy", "--dbname", "a&b"))
        .startsWith("postgresql+psycopg:///?host=db1,db2&port=5432,5432&dbname=a%26b&target_");
    assertThat(printed(PLAIN, "--driver", "django", "--dbname", "a\"\\b"))
        .contains("\"HOST\": \"db1,db2\", \"PORT\": \"5432,5432\", \"NAME\": \"a\\\"\\\\b\",")
        .endsWith("\"keepalives_count\": \"3\"}}");
  }

  @Test
  void pgjdbcReadsBackWhatWasAskedFor() {
    String url =
        printed(
            PLAIN.replace("db2:5432", "[2001:db8::2]:5432"),
            "--format=jdbc",
            "--dbname=a/b?c d",
            "--user=x&ssl=false",
            "--sslrootcert=/etc/my ca.crt");

    assertThat(org.postgresql.Driver.parseURL(url, new Properties()))
        .containsEntry("PGHOST", "db1,[2001:db8:0:0:0:0:0:2]")
        .containsEntry("PGDBNAME", "a/b?c d")
        .containsEntry("user", "x&ssl=false")
        .containsEntry("targetServerType", "primary")
        .containsEntry("loadBalanceHosts", "true")
        .containsEntry("loginTimeout", "10")
        .containsEntry("sslmode", "verify-full")
        .containsEntry("sslrootcert", "/etc/my ca.crt");
  }

  @Test
  void noTimeoutEndsALongStatementOfAMigration() {
    for (String status : List.of(PLAIN, Bodies.with(pooler("null"), PLAIN))) {
      assertThat(printed(status, "--driver=pgjdbc")).contains("socketTimeout=");
      assertThat(printed(status, "--driver=pgjdbc", "--session")).doesNotContain("socketTimeout");
      assertThat(printed(status, "--session")).contains("connect_timeout=2 " + KEEPALIVES);
    }
    assertThat(printed(VIP, "--driver=pgjdbc")).doesNotContain("socketTimeout");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | --driver=node-postgres               | accepts only one host. Use a route with one
          1 | --driver=asyncpg                     | regent pooler enable --address
          1 | --driver=node-postgres --dbname=a#b  | set PGDATABASE
          1 | --route=pooler-address               | the pooler is not enabled
          1 | --route=name                         | regent client-names add
          1 | --route=vip --read-only              | has no vip.readers
          2 | --driver=odbc                        | asyncpg or postgres.js, got: odbc
          2 | --route=dns                          | --route must be pooler-address, name,
          2 | --driver=pgx --format=jdbc           | leave out --format
          2 | --route=pooler-hosts --direct        | leave out --direct
          2 | --route=local-pooler --sslrootcert=f | offers no TLS
          """)
  void aStringThatWouldNotWorkIsNotPrinted(int code, String options, String message) {
    Cli.Run run = run(PLAIN, options.split(" "));

    assertThat(run.code()).isEqualTo(code);
    assertThat(run.err()).contains(message);
    assertThat(run.out()).isEmpty();
  }
}
