package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What PostgreSQL's user puts into its own directories gains it nothing, and breaks nothing. */
@Tag("process")
class PlantedFilesTest {
  private static final String SECRET = "only-root-knows-this";

  @Test
  void rootsFilesAreNeitherWrittenNorReadForPostgres() throws Exception {
    assumeThat(System.getProperty("user.name")).isEqualTo("root");
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Layout layout = Layout.of(a.settings);
      Path secret = Files.writeString(cluster.root.resolve("secret"), SECRET);
      Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));

      a.await(_ -> Files.exists(layout.keptUserRules()));
      append(layout.userRules(), "host all @" + secret + " 192.0.2.0/24 reject\n");
      TestNode.await(() -> isJudged(a), "the new rule is judged");
      assertThat(Files.readString(layout.hba())).doesNotContain(SECRET);
      assertThat(Files.readString(layout.keptUserRules())).doesNotContain(SECRET);

      a.must(new Job.Kill());
      for (String name :
          List.of("helper-pg_controldata.log", "helper.pid.tmp", "pg_hba.conf.tmp")) {
        Files.deleteIfExists(layout.run().resolve(name));
        Files.createSymbolicLink(layout.run().resolve(name), secret);
      }
      a.must(new Job.Start());
      assertThat(secret).hasContent(SECRET);
      assertThat(Files.getOwner(secret).getName()).isEqualTo("root");
    }
  }

  @Test
  void filesInAnyEncodingAreKeptAndRulesMayNameFiles() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Path data = a.settings.dataDirectory();
      Path auto = data.resolve("postgresql.auto.conf");
      append(auto, "log_line_prefix = '%m München '\nport = '1'\n");
      a.must(new Job.Kill());
      a.must(new Job.Start());
      assertThat(Files.readString(auto, StandardCharsets.ISO_8859_1))
          .contains("'%m München '")
          .doesNotContain("port");

      Files.writeString(data.resolve("admins"), "app\n");
      Files.setOwner(data.resolve("admins"), Files.getOwner(data));
      Optional<String> rules = Optional.of("host all @admins 127.0.0.1/32 scram-sha-256");
      assertThat(a.engine.problemsOf(new ServerSettings(Revision.NONE, new TreeMap<>(), rules)))
          .isEmpty();
    }
  }

  private static boolean isJudged(TestNode node) {
    try {
      return node.observe().warnings().stream().anyMatch(found -> found.code().equals("pg-hba"))
          || Files.readString(Layout.of(node.settings).hba()).contains("192.0.2.0");
    } catch (IOException beingReplaced) {
      return false;
    }
  }

  private static void append(Path file, String text) throws IOException {
    Files.writeString(file, text, StandardCharsets.ISO_8859_1, StandardOpenOption.APPEND);
  }
}
