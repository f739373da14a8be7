package dev.regent.agent.engine.postgres.upgrade.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Regent and its programs work whatever an ordinary owner sets with ALTER DATABASE. */
@Tag("process")
@Tag("versions")
class OwnersSettingsTest {
  private static final String SETTINGS =
      """
      CREATE ROLE tenant; ALTER DATABASE postgres OWNER TO tenant; SET ROLE tenant;
      ALTER DATABASE postgres CONNECTION LIMIT 0;
      DO $$ DECLARE setting text; BEGIN
        FOREACH setting IN ARRAY '{role=tenant, search_path=nowhere, statement_timeout=1,
          lock_timeout=1, idle_session_timeout=1, transaction_timeout=1, wal_sender_timeout=1,
          idle_in_transaction_session_timeout=1, default_transaction_read_only=on,
          default_transaction_isolation=serializable, client_encoding=latin1, array_nulls=off,
          row_security=off, exit_on_error=on, client_min_messages=debug5, datestyle=german,
          quote_all_identifiers=on, transform_null_equals=on, bytea_output=escape,
          default_table_access_method=gone, standard_conforming_strings=off}'::text[]
        LOOP EXECUTE 'ALTER DATABASE postgres SET ' || setting; END LOOP; END $$; RESET ROLE
      """;

  @Test
  void aNodeIsRewoundQueriedAndChecked() throws Exception {
    assumeThat(Programs.areIn(Programs.of(18))).isTrue();
    try (TestCluster cluster = new TestCluster(Programs.of(18), "replica", List.of("a", "b"))) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      diverge(a, b);
      try (Connection admin = b.admin()) {
        admin
            .createStatement()
            .execute(SETTINGS + "; ALTER DATABASE postgres SET local_preload_libraries = gone");
      }

      a.follow(b, Remedy.REWIND);

      assertThat(a.observe().warnings().toString()).doesNotContain("rewind-failed");
      List<String> login = List.of("env", "PGPASSWORD=" + a.settings.secrets().superuser());
      PlainSql plain =
          new PlainSql(Programs.of(18), login, "127.0.0.1", a.endpoint.port(), "regent");
      assertThat(plain.rows("SELECT sum(id), current_user FROM public.rows, pg_sleep(0.01)"))
          .containsExactly(List.of("4", "regent"));
      List<String> check = new ArrayList<>(login);
      check.addAll(
          List.of(
              b.settings.program("pg_amcheck"), "--install-missing", "--table=rows", "--verbose"));
      check.add("host=127.0.0.1 dbname=postgres user=regent port=" + b.endpoint.port());
      assertThat(b.engine.server().helpers().run(Tool.other("pg_amcheck"), check, TestNode.LIMIT))
          .contains("checking heap table");
    }
  }

  @Test
  void anOnlineUpgradeConvertsAndFollowsTheDatabase() throws Exception {
    try (CopiedNode pair = new CopiedNode(18, 19)) {
      pair.onLive("CREATE TABLE notes (id int PRIMARY KEY, tags text[] DEFAULT '{NULL,€}')");
      // PostgreSQL 19 accepts only the default of this setting.
      pair.onLive(SETTINGS + "; ALTER DATABASE postgres RESET standard_conforming_strings");

      pair.replicate();
      try (SqlSession live = new Databases(pair.copy.live()).open("postgres")) {
        live.run("INSERT INTO public.notes SELECT generate_series(1, 5000)");
      }

      assertThat(pair.obstacles()).isEmpty();
      assertThat(
              new Databases(pair.copy.server())
                  .column(
                      "postgres",
                      "SELECT pg_get_expr(adbin, adrelid) || (SELECT count(*) FROM public.notes)"
                          + " FROM pg_attrdef WHERE adrelid = 'public.notes'::regclass"))
          .containsExactly("'{NULL,€}'::text[]5000");
    }
  }

  @ParameterizedTest
  @CsvSource({"14, 15, 1", "15, 16, 0"})
  void anOwnersLibrariesDoNotStopTheReplication(int from, int to, String pins) throws Exception {
    try (CopiedNode pair = new CopiedNode(from, to)) {
      pair.onLive("CREATE TABLE notes (id int PRIMARY KEY)");
      pair.replicate();

      try (SqlSession live = new Databases(pair.copy.live()).open("postgres")) {
        live.run("ALTER DATABASE postgres SET local_preload_libraries = gone");
        live.run("SELECT pg_terminate_backend(active_pid, 30000) FROM pg_replication_slots");
        live.run("INSERT INTO public.notes VALUES (1)");
        Databases copies = new Databases(pair.copy.server());
        do {
          pair.replicate();
        } while (copies.column("postgres", "SELECT id FROM public.notes").isEmpty());

        final String stored =
            "SELECT count(*) FROM pg_db_role_setting"
                + " WHERE 'local_preload_libraries=' = ANY (setconfig)";
        assertThat(live.value(stored)).isEqualTo(pins);
        TextSettings.unpin(live);
        assertThat(live.value(stored)).isEqualTo("0");
      }
    }
  }

  private static void diverge(TestNode a, TestNode b) throws SQLException {
    a.becomeFirstPrimary();
    a.insert(1);
    b.follow(a, Remedy.NONE);
    b.cut();
    a.insert(2);
    a.must(new Job.Kill());
    b.promote(3);
    b.sync(SyncRule.NONE);
    b.must(new Job.Open());
    b.insert(3);
  }
}
