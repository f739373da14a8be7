package dev.regent.agent.engine.postgres.upgrade.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.SyncRule;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Versions 13 and 14 are the default, because later ones pin some settings by themselves. */
@Tag("process")
@Tag("major-upgrade")
@Execution(ExecutionMode.SAME_THREAD)
@DisplayName("U10, U11: the copy has the same values, or the switch is refused")
class CopyComparisonTest {
  private static final int FROM = Integer.getInteger("regent.from", 13);
  private static final int TO = Integer.getInteger("regent.to", 14);

  private static final String SCHEMA =
      """
      CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE reader NOINHERIT IN ROLE ann, pg_monitor;
      CREATE ROLE author; CREATE FUNCTION answer(json) RETURNS int LANGUAGE sql AS 'SELECT 42';
      ALTER FUNCTION answer OWNER TO author; CREATE POLICY seen ON rows TO reader, ann;
      GRANT CREATE ON SCHEMA public TO ann; GRANT CREATE ON DATABASE postgres TO ann;
      GRANT SELECT ON pg_authid, information_schema.sql_parts TO ann;
      CREATE ROLE leaver; CREATE SCHEMA drafts AUTHORIZATION leaver;
      SET ROLE ann;
      CREATE TYPE span AS RANGE (subtype = float8); CREATE TYPE mood AS ENUM ('good');
      CREATE TABLE accounts (id serial PRIMARY KEY, balance int);
      INSERT INTO accounts (balance) SELECT 0 FROM generate_series(1, 20000);
      CREATE TABLE queue AS SELECT n % 3 AS job FROM generate_series(1, 30) n;
      CREATE TABLE staging (id serial PRIMARY KEY);
      CREATE TABLE kinds (at timestamptz, day date, share float8, gap interval, tags text[],
        price money, data bytea);
      ALTER TABLE queue REPLICA IDENTITY FULL; ALTER TABLE kinds REPLICA IDENTITY FULL;
      CREATE TABLE "json_table" ("system_user" int PRIMARY KEY, "%s?'" "char", body json, page xml);
      INSERT INTO "json_table" VALUES (1, (-23)::"char", '{}');
      CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY LIST (id);
      CREATE TABLE part PARTITION OF parts DEFAULT; INSERT INTO parts VALUES (1);
      CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM accounts;
      CREATE MATERIALIZED VIEW unfilled AS SELECT 1 AS one WITH NO DATA;
      CREATE UNLOGGED TABLE scratch AS SELECT 1 AS one;
      CREATE FUNCTION lowest() RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
        ASSERT current_user <> 'regent' OR current_setting('application_name') <> 'regent_agent';
        RETURN 0; END $$;
      CREATE TABLE planned (id serial PRIMARY KEY);
      CREATE INDEX ON planned (id) WHERE id > lowest();
      RESET ROLE;
      CREATE EXTENSION hstore;
      CREATE TABLE audit (id serial PRIMARY KEY, tag text);
      CREATE FUNCTION audit() RETURNS event_trigger LANGUAGE plpgsql
        AS 'BEGIN INSERT INTO public.audit (tag) VALUES (tg_tag); END';
      CREATE EVENT TRIGGER audit ON ddl_command_end EXECUTE FUNCTION audit();
      ALTER DATABASE postgres SET timezone = 'Asia/Kolkata';
      ALTER ROLE regent SET extra_float_digits = 0;
      ALTER DATABASE postgres SET datestyle = 'SQL, DMY';
      ALTER DATABASE postgres SET intervalstyle = sql_standard;
      ALTER DATABASE postgres SET array_nulls = off; ALTER ROLE regent SET xmloption = document
      """;

  private static final List<String> LOAD =
      List.of(
          "UPDATE accounts SET balance = 1 - balance"
              + " WHERE id IN (1, (SELECT 100 + (random() * 19000)::int))",
          "INSERT INTO queue VALUES (1); DELETE FROM queue"
              + " WHERE ctid = (SELECT min(ctid) FROM queue WHERE job = 1)",
          "INSERT INTO planned DEFAULT VALUES; DELETE FROM planned WHERE id < lastval() - 5",
          "TRUNCATE staging; INSERT INTO staging DEFAULT VALUES",
          "CREATE TEMP TABLE mine (id serial) ON COMMIT DROP");

  @AutoClose private static CopiedNode pair;

  @BeforeAll
  static void replicate() throws Exception {
    pair = new CopiedNode(FROM, TO);
    Path space = pair.node.root.resolve("space");
    TestFiles.makeDirectory(space);
    pair.onLive("CREATE TABLESPACE fast LOCATION '%s'".formatted(space));
    pair.onLive(
        "CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0 LC_COLLATE 'C' LC_CTYPE 'C'");
    try (SqlSession latin = new Databases(pair.copy.live()).open("latin")) {
      latin.run(
          "DO $$ BEGIN EXECUTE format('CREATE TABLE public.%I (%1$I text PRIMARY KEY);"
              + " INSERT INTO public.%1$I VALUES (%1$L)', chr(233)); END $$");
    }
    pair.onLive(SCHEMA);
    pair.replicate();
  }

  @Test
  void noSettingOfADatabaseOrRoleChangesAValue() throws Exception {
    pair.onLive(
        "INSERT INTO kinds VALUES ('2027-03-01 12:00+00', '2027-03-01', pi(), '-1 day +2 hours',"
            + " ARRAY[NULL], 1.5, 'bytes'); INSERT INTO \"json_table\" VALUES (2, 'a',"
            + " '{}', 'text')");
    assertThat(pair.obstacles()).isEmpty();
    assertThat(
            new Databases(pair.copy.server())
                .column(
                    "postgres",
                    "SELECT at = '2027-03-01 12:00+00' AND share = pi()"
                        + " AND tags[1] IS NULL FROM public.kinds"))
        .containsExactly("t");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "accounts | UPDATE accounts SET balance = NULL WHERE id = 7"
            + " | UPDATE accounts SET balance = 0 WHERE id = 7",
        "accounts | DELETE FROM accounts WHERE id = 7 | INSERT INTO accounts VALUES (7, 0)",
        "part | INSERT INTO parts VALUES (2) | DELETE FROM parts WHERE id = 2",
        "queue | INSERT INTO queue VALUES (2) | DELETE FROM queue"
            + " WHERE ctid = (SELECT min(ctid) FROM queue WHERE job = 2)"
      })
  void underLoadOnlyARealDifferenceIsFound(String table, String damage, String repair)
      throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    try (var threads = Executors.newCachedThreadPool();
        Connection idle = pair.node.client()) {
      idle.createStatement().execute("BEGIN; INSERT INTO accounts VALUES (-1)");
      var writers = LOAD.stream().map(sql -> threads.submit(() -> repeat(sql, isOver))).toList();
      try {
        pair.onCopy(damage);
        Optional<String> found = ContentComparison.differences(pair.copy);
        pair.onCopy(repair);
        assertThat(found).hasValue("public." + table + " in postgres");
        assertThat(ContentComparison.differences(pair.copy)).isEmpty();
      } finally {
        isOver.set(true);
      }
      for (Future<Integer> writer : writers) {
        assertThat(writer.get()).isPositive();
      }
    }
  }

  @Test
  void aDifferenceIsAnObstacleThatNamesTheTable() throws Exception {
    pair.onCopy("UPDATE parts SET id = -id");
    String obstacles = pair.obstacles();
    pair.onCopy("UPDATE parts SET id = -id");
    assertThat(obstacles).contains("the rows of public.part in postgres;", "psql -h", "--abort");
  }

  /** The pause limits the rate to what one apply worker can follow. */
  private static int repeat(String sql, AtomicBoolean isOver) throws Exception {
    int count = 0;
    try (Connection client = pair.node.client();
        var statement = client.createStatement()) {
      for (; !isOver.get(); count++) {
        statement.execute(sql);
        Waits.pause(Duration.ofMillis(sql.matches("(TRUNCATE|CREATE).*") ? 50 : 2));
      }
    }
    return count;
  }

  @Test
  void aCommitThatOnlyTheCopyShowsYetIsNoDifference() throws Exception {
    try (var threads = Executors.newCachedThreadPool();
        SqlSession live = new Databases(pair.copy.live()).open("postgres")) {
      pair.node.sync(SyncRule.BLOCK);
      Future<Optional<String>> found;
      try {
        var _ =
            threads.submit(() -> {
              pair.node.insert(1);
              return true;
            });
        await(() ->
            live.isTrue("SELECT count(*) > 0 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"));
        found = threads.submit(() -> ContentComparison.differences(pair.copy));
        await(() ->
            found.isDone()
                || live.isTrue(
                    "SELECT count(*) > 0 FROM pg_stat_activity"
                        + " WHERE query ~ 'backend_xid = ANY .*[{][0-9]'"
                        + " AND pid <> pg_backend_pid()"));
      } finally {
        pair.node.sync(SyncRule.NONE);
      }
      assertThat(found.get()).isEmpty();
    }
  }

  private static void await(Waits.Condition condition) throws Exception {
    assertThat(pair.copy.live().waits().until(condition, Duration.ofMillis(10), TestNode.LIMIT))
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "REASSIGN OWNED BY author TO bob | the function public.answer(",
        "DROP OWNED BY reader | the policy seen on public.rows",
        "GRANT CREATE ON TABLESPACE fast TO ann | the tablespace fast",
        "ALTER TABLESPACE fast OWNER TO bob | the tablespace fast",
        "ALTER TABLESPACE pg_default SET (random_page_cost = 1) | the tablespace pg_default",
        "GRANT CREATE ON DATABASE postgres TO ann WITH GRANT OPTION | the database postgres",
        "ALTER DATABASE latin IS_TEMPLATE true | the database latin",
        "COMMENT ON ROLE ann IS 'Accounting' | the role ann",
        "ALTER EVENT TRIGGER audit RENAME TO trail | the event trigger audit",
        "CLUSTER rows USING rows_pkey | the relation public.rows"
      })
  void aChangeThatNoEventTriggerSeesMustBeRepeatedOnTheCopy(String change, String object)
      throws Exception {
    assertMustBeRepeated(pair, change, object);
  }

  private static void assertMustBeRepeated(CopiedNode pair, String change, String object)
      throws Exception {
    try (Handover handover = Handover.open(pair.copy, 0)) {
      pair.onLive(change);
      List<String> obstacles = handover.obstacles();
      pair.onCopy(change);
      assertThat(obstacles).singleElement().asString().contains("the copy differs in " + object);
      assertThat(handover.obstacles()).isEmpty();
    }
  }

  @Test
  void aGrantThatOnlyNewerVersionsKnowMustBeRepeatedOnTheCopy() throws Exception {
    try (CopiedNode newer = new CopiedNode(16, Math.max(17, TO))) {
      newer.onLive("CREATE ROLE ann; CREATE ROLE reader IN ROLE ann");
      newer.replicate();
      assertMustBeRepeated(
          newer, "GRANT SET ON PARAMETER log_statement TO ann", "the privileges on the parameter");
      assertMustBeRepeated(
          newer, "GRANT ann TO reader WITH SET FALSE", "the membership of reader in ann");
    }
  }

  @Test
  void aChangeAfterTheLastCheckCancelsTheSwitch() throws Exception {
    String change = "REASSIGN OWNED BY leaver TO bob";
    try (Handover handover = Handover.open(pair.copy, 0)) {
      assertThat(handover.obstacles()).isEmpty();
      pair.onLive(change);
      assertThatThrownBy(handover::afterClose).hasMessageContaining("the schema drafts");
    }
    pair.onCopy(change);
  }
}
