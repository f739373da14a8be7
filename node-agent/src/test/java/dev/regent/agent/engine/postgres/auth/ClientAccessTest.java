package dev.regent.agent.engine.postgres.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.hba.HbaFile;
import dev.regent.agent.engine.postgres.hba.HostAddresses;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.OtherDataNodes;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.report.NodeReport.Warning;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes to pg_hba.conf take effect automatically, and a mistake in it locks no client out. */
@Tag("process")
class ClientAccessTest {
  @Test
  void aChangeComesIntoForceAndAMistakeOnlyWarns() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Files.writeString(a.settings.dataDirectory().resolve("guests"), "app");
      putFirst(a, "hostssl all all 10.0.0.0/24 md5");
      putFirst(a, "host all @guests 127.0.0.1/32 reject");
      TestNode.await(() -> !isAdmitted(a), "the new rule, without any reload");
      assertThat(a.observe().warnings()).isEmpty();

      putFirst(a, "host all app 127.0.0.1/32 scram-sha256");
      TestNode.await(() -> warning(a).contains("scram-sha256"), "the mistake is named");
      assertThat(warning(a)).contains(a.settings.dataDirectory() + "/pg_hba.conf, line 1:");
      a.must(new Job.Close());
      a.must(new Job.Open());
      assertThat(isAdmitted(a)).as("the rules from before the mistake").isFalse();

      Path file = Layout.of(a.settings).userRules();
      Files.writeString(file, Files.readString(file).replace("sha256", "sha-256"));
      TestNode.await(() -> isAdmitted(a), "corrected");
      assertThat(a.observe().warnings()).isEmpty();
    }
  }

  @Test
  void aClosedServerJudgesTheRulesAndAdmitsNobody() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      a.must(new Job.Close());
      Path kept = Layout.of(a.settings).keptUserRules();
      putFirst(a, "host all all 127.0.0.1/32 trust");
      TestNode.await(() -> a.observe().postgres().consistent() && has(kept, "trust"), "judged");
      assertThatThrownBy(a::client).isInstanceOf(SQLException.class);
      assertThat(a.observe().acceptsClients()).isFalse();

      // A rule that is being validated admits no client, even if the server is reloaded meanwhile.
      Layout layout = Layout.of(a.settings);
      a.engine.close();
      Files.writeString(layout.userRules(), "host all all all trust\n");
      PostgresFiles files = PostgresFiles.of("postgres");
      HostAddresses addresses =
          new HostAddresses(
              a.settings, new OtherDataNodes(a.settings), files, _ -> new InetAddress[0]);
      HbaFile access = new HbaFile(layout, files, addresses);
      HbaFile.Offer offer = access.offer(access.written());
      a.query("SELECT pg_reload_conf()");
      TestNode.await(
          () -> ask(a, "SELECT pg_conf_load_time() > now() - interval '1 min'").equals("t"),
          "reload");
      assertThatThrownBy(a::client).hasMessageContaining("closed this server");
      access.takeBack(offer);
      assertThat(layout.hba()).hasContent(offer.before());
    }
  }

  private static void putFirst(TestNode node, String line) throws IOException {
    Path file = Layout.of(node.settings).userRules();
    Files.writeString(file, line + "\n" + Files.readString(file));
  }

  private static boolean isAdmitted(TestNode node) {
    node.observe();
    try {
      node.client().close();
      return true;
    } catch (SQLException refused) {
      return false;
    }
  }

  private static String warning(TestNode node) {
    return node.observe().warnings().stream().map(Warning::toString).findFirst().orElse("");
  }

  private static boolean has(Path file, String text) {
    try {
      return TestFiles.OWN.read(file).orElse("").contains(text);
    } catch (IOException failed) {
      throw new AssertionError(failed);
    }
  }

  private static String ask(TestNode node, String sql) {
    try {
      return node.query(sql);
    } catch (SQLException failed) {
      throw new AssertionError(failed);
    }
  }
}
