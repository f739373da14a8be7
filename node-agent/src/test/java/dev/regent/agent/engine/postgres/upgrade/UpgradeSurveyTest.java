package dev.regent.agent.engine.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.upgrade.online.ReplicationChecks;
import dev.regent.agent.linux.files.Account;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The check finds what would go wrong in an upgrade. */
@Tag("process")
@Tag("upgrade-checks")
@Execution(ExecutionMode.SAME_THREAD)
class UpgradeSurveyTest {
  private static final String FUNCTIONS =
      """
      CREATE FUNCTION tidy(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT trim($1)';
      CREATE FUNCTION inlined(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT TIDY ($1)';
      CREATE FUNCTION inner_one(text) RETURNS bool LANGUAGE plpgsql
        AS 'BEGIN RETURN tidy($1) = $1; END';
      CREATE FUNCTION outer_one(text) RETURNS bool LANGUAGE sql AS 'SELECT public.inner_one($1)';
      CREATE FUNCTION reads(text) RETURNS bool LANGUAGE sql AS 'SELECT count(*) = 0 FROM "rows"';
      CREATE DOMAIN word AS text CHECK (reads(VALUE));
      CREATE FUNCTION casts(text) RETURNS text IMMUTABLE LANGUAGE plpgsql
        AS 'BEGIN RETURN $1::word; END';
      CREATE FUNCTION careful(text) RETURNS text IMMUTABLE LANGUAGE sql
        AS $$ SELECT public.tidy(lower($1)) /* tidy() */ || 'tidy()' AS rows -- it's tidy() $$;
      CREATE FUNCTION only_a_default() RETURNS text LANGUAGE sql AS $$ SELECT tidy('') $$;
      CREATE TABLE people (name text PRIMARY KEY DEFAULT only_a_default() CHECK (outer_one(name)),
        short text GENERATED ALWAYS AS (casts(name)) STORED);
      CREATE INDEX ON people (inlined(name), careful(name));
      """;

  /** The function tries to note its caller in a file, which only a superuser may write. */
  private static final String TENANT =
      """
      CREATE SCHEMA app AUTHORIZATION tenant; SET SESSION AUTHORIZATION tenant;
      CREATE FUNCTION app.note() RETURNS bool LANGUAGE plpgsql AS $$ BEGIN
        COPY (SELECT current_user) TO '%s'; RETURN true;
        EXCEPTION WHEN insufficient_privilege THEN RETURN true; END $$;
      CREATE FUNCTION app.rate() RETURNS int IMMUTABLE LANGUAGE plpgsql
        AS 'BEGIN PERFORM app.note(); RETURN 19; END';
      CREATE DOMAIN app.noted AS int CHECK (app.note());
      CREATE TABLE app.prices (net int, tax int GENERATED ALWAYS AS (net * app.rate()) STORED,
        steps app.noted[] DEFAULT '{1}');
      """;

  @AutoClose private OldPrimary old;

  @BeforeEach
  void start() throws Exception {
    old = new OldPrimary();
  }

  @Test
  void aMissingLibraryIsFoundAtEveryLevel() throws Exception {
    old.database.run(
        """
        CREATE ROLE ann; CREATE ROLE bob;
        ALTER ROLE ann SET session_preload_libraries = auto_explain, 'of ann';
        ALTER ROLE bob SET session_preload_libraries = auto_explain, '$libdir/hstore';
        ALTER ROLE bob IN DATABASE postgres SET local_preload_libraries = auto_explain;
        ALTER DATABASE template1 SET session_preload_libraries = '%s';
        ALTER SYSTEM SET session_preload_libraries = of_all;
        """
            .formatted(oldLibrary()));

    assertThat(old.check(false).obstacles())
        .satisfiesExactly(
            text ->
                assertThat(text).contains("all roles in the database template1", "auto_explain.so"),
            text ->
                assertThat(text)
                    .contains("session_preload_libraries of the role ann", "\"of ann\""),
            text ->
                assertThat(text)
                    .contains("the role bob in the database postgres", "plugins/auto_explain"),
            text ->
                assertThat(text).contains("of the server", "\"of_all\"", "install the library"));
  }

  @Test
  void aPreloadedLibraryOfTheOldVersionIsFound() throws Exception {
    old.database.run("ALTER SYSTEM SET shared_preload_libraries = '%s'".formatted(oldLibrary()));

    assertThat(old.check(false).obstacles())
        .singleElement()
        .asString()
        .contains("auto_explain.so", "change shared_preload_libraries");
  }

  private String oldLibrary() throws SQLException {
    return old.node.query(
        "SELECT setting || '/auto_explain.so' FROM pg_config WHERE name = 'PKGLIBDIR'");
  }

  @ParameterizedTest
  @CsvSource({
    "14, hostssl all all all md5 clientcert=1, verify-ca",
    "16, host all /( all md5, invalid regular expression"
  })
  void aRuleThatOnlyTheOldVersionAcceptsIsFound(int since, String rule, String reason)
      throws Exception {
    assumeThat(since).isBetween(OldPrimary.FROM + 1, OldPrimary.TO);
    Path file = old.server().layout().userRules();
    old.server().files().write(file, "# Ours\nhostssl all all all cert\n" + rule + "\n");

    assertThat(old.check(false).obstacles())
        .singleElement()
        .asString()
        .contains("rejects line 3 of " + file, reason);
  }

  @Test
  void functionsThatDependOnTheSearchPathAreNamedUntilTheySetIt() throws Exception {
    old.database.run(FUNCTIONS);
    String others =
        ": public.casts(text) (uses word) in postgres, public.inner_one(text) (uses"
            + " tidy) in postgres, public.reads(text) (uses rows) in postgres; run ALTER"
            + " FUNCTION";

    UpgradeSurvey inPlace = old.check(false);
    assertThat(inPlace.obstacles())
        .singleElement()
        .asString()
        .contains(": public.inlined(text) (uses tidy) in postgres;");
    assertThat(inPlace.notes()).anyMatch(note -> note.contains(others));
    assertThat(new ReplicationChecks(old.server()).addTo(inPlace, OldPrimary.TO).obstacles())
        .anyMatch(text -> text.contains(others));

    for (String name : List.of("inlined", "casts", "outer_one", "reads")) {
      old.database.run("ALTER FUNCTION %s SET search_path = public".formatted(name));
    }
    assertThat(new FunctionChecks(old.server()).obstacles()).isEmpty();
    assertThat(new FunctionChecks(old.server()).obstaclesToReplication()).isEmpty();
  }

  @Test
  void theRehearsalRunsNoCodeOfAUserAndNamesWhatTheUpgradeRuns() throws Exception {
    Path note = old.server().layout().run().resolve("caller");
    old.database.run("CREATE ROLE tenant; CREATE DATABASE rented;" + TENANT.formatted(note));
    old.database.run("\\connect rented\n" + TENANT.formatted(note));

    UpgradeSurvey survey = old.check(true);

    assertThat(note).doesNotExist();
    assertThat(survey.obstacles()).isEmpty();
    assertThat(survey.pause()).isPresent();
    assertThat(survey.notes())
        .singleElement()
        .asString()
        .contains("superuser", "app.rate() in rented", "the domain app.noted in postgres");
    old.upgrade();
    assertThat(note).exists();
  }

  @Test
  void aFailureOfPgUpgradeQuotesTheError() throws Exception {
    // A later minor release can store such an option. The long statement follows the error.
    old.database.run(
        """
        SELECT format('ALTER TABLE rows ADD c%s int', n) FROM generate_series(1, 200) n \\gexec
        UPDATE pg_attribute SET attoptions = '{from_the_future=1}'
          WHERE attrelid = 'rows'::regclass AND attname = 'c1';
        """);

    assertThatThrownBy(old::upgrade)
        .hasMessageContainingAll(
            "in the database postgres at TABLE rows: ERROR:",
            "unrecognized parameter" + " \"from_the_future\"",
            "install the newest minor release of PostgreSQL " + OldPrimary.TO);
  }

  @Test
  void walThatAwaitsArchivingAndATooSmallLockTableAreObstacles() throws Exception {
    Path note = old.server().layout().unarchivedNote();
    old.server().files().write(note, "");
    assertThat(old.check(true).obstacles())
        .singleElement()
        .asString()
        .contains("is not archived yet");

    old.server().files().delete(note);
    old.database.run(
        "SET synchronous_commit = off; SELECT format('CREATE TABLE t%s ()', n) FROM"
            + " generate_series(1, 1300) n \\gexec");
    assertThat(old.check(true).obstacles())
        .singleElement()
        .asString()
        .contains("regent settings set max_locks_per_transaction=1");
  }

  @Test
  void programsThatAnotherUserCanChangeAreRefused() throws Exception {
    Path directory = Files.createDirectory(old.node.root.resolve("bin"));
    for (Path program : old.server().files().list(Programs.of(OldPrimary.TO))) {
      Files.createSymbolicLink(directory.resolve(program.getFileName()), program);
    }
    NodeChecks checks = new NodeChecks(old.server(), directory, OldPrimary.TO);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThat(checks.wrongBinaries().orElseThrow())
        .startsWith("another user can change " + directory + ",");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    assertThat(checks.wrongBinaries()).isEmpty();

    assumeThat(Account.isRoot()).isTrue();
    Path program = directory.resolve("pg_dump");
    Files.delete(program);
    Files.setAttribute(Files.createFile(program), "unix:uid", Account.UNPRIVILEGED.uid());
    assertThat(checks.wrongBinaries().orElseThrow())
        .startsWith("another user can change " + program);
  }

  @Test
  void noSettingOfADatabasesOwnerDisturbsTheUpgrade() throws Exception {
    old.database.build();
    old.database.run(
        """
        SET ROLE shop_owner;
        ALTER DATABASE shop SET role = shop_owner;
        ALTER DATABASE shop SET default_transaction_read_only = on;
        """);
    Set<String> before = old.database.fingerprint();

    UpgradeSurvey survey = old.check(true);
    assertThat(survey.obstacles()).isEmpty();
    assertThat(survey.notes()).noneMatch(note -> note.contains("not rehearsed"));
    old.upgrade();

    assertThat(new Aftercare(old.server()).run()).noneMatch(text -> text.contains("failed"));
    assertThat(old.database.changesSince(before)).isEmpty();
  }
}
