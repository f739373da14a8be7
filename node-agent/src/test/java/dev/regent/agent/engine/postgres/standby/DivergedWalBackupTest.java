package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class DivergedWalBackupTest {
  @Test
  @DisplayName("D1: LOST.txt lists every commit, even if pg_waldump ends with an error")
  void theListIsCompleteAfterAnError() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      WalPosition fork = position(a, 0);
      try (Connection admin = a.admin()) {
        admin
            .createStatement()
            .execute(
                "DO $$BEGIN FOR n IN 1..100 LOOP INSERT INTO rows VALUES (n); COMMIT; END LOOP;"
                    + " END$$");
      }
      ServerContext server = a.engine.server();

      new DivergedWalBackup(server)
          .keepWal(new WalFiles(server.layout().wal(), 16 << 20), fork, position(a, 1 << 20));

      try (Stream<Path> lists = Files.find(a.root, 2, (path, _) -> path.endsWith("LOST.txt"))) {
        List<String> lines = Files.readAllLines(lists.findAny().orElseThrow());
        assertThat(lines).anyMatch(line -> line.contains("error in WAL record"));
        assertThat(lines).filteredOn(line -> line.contains("COMMIT")).hasSizeGreaterThan(99);
      }
    }
  }

  private static WalPosition position(TestNode node, long ahead) throws SQLException {
    Lsn now = Lsn.parse(node.query("SELECT pg_current_wal_insert_lsn()"));
    return new WalPosition(new TimelineId(2), new Lsn(now.value() + ahead));
  }
}
