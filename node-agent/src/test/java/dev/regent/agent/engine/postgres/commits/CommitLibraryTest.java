package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.LibraryList;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.SettingsFiles;
import dev.regent.agent.engine.postgres.settings.PendingRestart;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.report.WarningCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
class CommitLibraryTest {
  private static final String SHOW = "SHOW shared_preload_libraries";

  @Test
  void theLibraryIsRemovedWhereverAnOperatorHasCopiedIt() {
    assertThat(LibraryList.withoutCommitLibrary("a,\"/x,y/regent_commit.so\", b"))
        .isEqualTo("a, b");
    assertThat(LibraryList.withoutCommitLibrary("/x/regent_commit.so, \"b\"")).isEqualTo("\"b\"");
    assertThat(LibraryList.withoutCommitLibrary("\"a\", \"/x/regent_commit.so\""))
        .isEqualTo("\"a\"");
  }

  @Test
  void theOperatorsLibrariesStayAndCanBeChanged() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      assertThat(missing(a)).isEmpty();

      configure(a, "shared_preload_libraries = 'auto_explain'");
      assertThat(pending(a)).contains("shared_preload_libraries from  to auto_explain");
      Nodes.restart(a, 3);
      assertThat(a.query(SHOW)).matches("auto_explain,\".*regent_commit.so\"");
      assertThat(pending(a)).isEmpty();
      assertThat(a.settings.logFile()).content().doesNotContain("cannot be changed");

      Nodes.execute(a, "ALTER SYSTEM SET shared_preload_libraries = pg_stat_statements");
      assertThat(pending(a)).contains("from auto_explain to pg_stat_statements");
      Nodes.restart(a, 4);
      assertThat(a.query(SHOW)).matches("pg_stat_statements,\".*regent_commit.so\"");
      assertThat(pending(a) + missing(a)).isEmpty();
      assertThat(SettingsFiles.values(Layout.of(a.settings), Set.of(CommitLibrary.PRELOAD)))
          .as("what a backup would preload")
          .containsValue("pg_stat_statements");

      configure(a, "regent.protect_commits = off");
      Nodes.restart(a, 5);
      assertThat(a.query(SHOW)).isEqualTo("pg_stat_statements");
      assertThat(missing(a)).isEmpty();
      configure(a, "regent.protect_commits = on");
      assertThat(missing(a)).contains("Load it with regent restart");
    }
  }

  @Test
  void theServerStartsWithoutALibraryThatCannotBeLoaded() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      // A directory in its place keeps the library from being installed.
      TestFiles.makeDirectory(a.settings.runDirectory().resolve("regent_commit.so"));
      a.becomeFirstPrimary();
      assertThat(a.query(SHOW)).isEmpty();
      assertThat(missing(a)).contains("It could not be loaded: ", "regent_commit.so");

      ServerContext server = a.engine.server();
      CommitLibrary library = new CommitLibrary(server);
      Files.delete(a.settings.runDirectory().resolve("regent_commit.so"));
      assertThat(library.prepare(99)).isEmpty();
      assertThat(missing(a)).contains("has none for PostgreSQL 99");

      Path damaged = Files.writeString(a.root.resolve("damaged.so"), "not a library");
      assertThat(LibraryProbe.ofServer(a.settings).refusal(damaged).orElseThrow())
          .contains("too short");

      int other = Versions.of(server.layout()) == 17 ? 18 : 17;
      assumeTrue(Programs.areIn(Programs.of(other)), "another version of PostgreSQL is needed");
      assertThat(library.prepare(other)).isEmpty();
      // The linker refuses it first if that version has a function which this server lacks.
      assertThat(missing(a)).containsAnyOf("version mismatch", "undefined symbol");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {13, 14, 15, 16, 17, 18, 19})
  void binariesAreTriedWithoutADataDirectory(int major) throws Exception {
    assumeTrue(Programs.areIn(Programs.of(major)), "that version is needed");
    try (TestCluster cluster = new TestCluster("a")) {
      PostgresSettings settings = cluster.get(0).settings;
      assertThat(new LibraryInstaller(settings, major).refusal(Programs.of(major))).isEmpty();

      Path other = Files.writeString(cluster.get(0).root.resolve("other.so"), "not a library");
      assertThat(
              LibraryProbe.ofBinaries(settings, Programs.of(major), major)
                  .refusal(other)
                  .orElseThrow())
          .contains("too short");
    }
  }

  private static void configure(TestNode node, String line) throws Exception {
    Path file = node.settings.dataDirectory().resolve("postgresql.conf");
    Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
    node.engine.server().reloadProven();
  }

  private static String missing(TestNode node) throws Exception {
    return Nodes.warning(node, CommitLibraryCheck::new, WarningCode.COMMIT_LIBRARY);
  }

  private static String pending(TestNode node) throws Exception {
    return Nodes.warning(node, PendingRestart::new, WarningCode.PENDING_RESTART);
  }
}
