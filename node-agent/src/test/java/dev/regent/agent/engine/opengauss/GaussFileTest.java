package dev.regent.agent.engine.opengauss;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncRule;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GaussFileTest {
  @Test
  void aValueStandsOnceAndCommentsKeepTheirBytes(@TempDir Path directory) throws IOException {
    Charset chinese = Charset.forName("GBK");
    String theirs = "#port = 1 端口\nlog_line_prefix = 'it''s #' # 前缀\n";
    Path file =
        Files.writeString(
            directory.resolve("f"), "port = 2\r\n" + theirs + " Port 3 # why", chinese);

    GaussFile read = GaussFile.read(TestFiles.OWN, file);

    assertThat(read.values()).isEqualTo(Map.of("port", "3", "log_line_prefix", "it's #"));
    assertThat(read.with(Map.of("port", "4")).bytes())
        .asString(chinese)
        .isEqualTo(theirs + "port = '4'\n");
  }

  @Test
  void aNodeWithACapitalLetterHasAValidSlotNameAndIsStillRecognized() {
    NodeId node = new NodeId("Db-1");
    GaussLinks links = new GaussLinks(List.of(new GaussLinks.Link(node, "")));

    assertThat(GaussConfig.names(new SyncRule(1, List.of(node)))).isEqualTo("ANY 1 (\"db-1\")");
    assertThat(links.named(GaussLinks.applicationName(node))).isEqualTo(node);
  }

  @Test
  void aRuleHasAsManyNamesAsItCounts() {
    assertThat(GaussConfig.names(new SyncRule(2, List.of(new NodeId("any")))))
        .isEqualTo("ANY 2 (\"any\",\"_regent_nobody1\")");
  }
}
