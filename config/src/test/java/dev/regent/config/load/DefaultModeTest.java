package dev.regent.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.DatabaseSettings;
import dev.regent.protocol.ProtectionMode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a new cluster begins with. */
class DefaultModeTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                      | ''                      | PROTECTION   | w:7483
          mode = protection       | ''                      | PROTECTION   | w:7483
          witness-wal-port = 7500 | ''                      | PROTECTION   | w:7500
          witness-wal = no        | ''                      | PROTECTION   | warning
          mode = availability     | ''                      | AVAILABILITY | none
          mode = performance      | ''                      | PERFORMANCE  | none
          ''                      | delay = 1 h             | AVAILABILITY | warning
          ''                      | never-synchronous = yes | AVAILABILITY | warning
          """)
  void aPairWithAWitness(String keys, String ofB, ProtectionMode mode, String store) {
    DatabaseSettings database =
        database(NodeFile.good(directory).with("port = 5432 }", ofB + " }"), keys);
    assertThat(database.mode()).isEqualTo(mode);
    String withoutStore = database.lackOfReserve().isPresent() ? "warning" : "none";
    assertThat(
            database.witnessWal().map(plan -> plan.node() + ":" + plan.port()).orElse(withoutStore))
        .isEqualTo(store);
  }

  @Test
  void aSecondStandbyNeedsNoWitness() {
    NodeFile file =
        NodeFile.good(directory)
            .with("role = witness", "role = data")
            .with("{ node = a }", "{ node = a }, { node = w }");
    DatabaseSettings database = database(file, "");
    assertThat(database.mode()).isEqualTo(ProtectionMode.PROTECTION);
    assertThat(database.witnessWal()).isEmpty();
    assertThat(database.lackOfReserve()).isEmpty();
    assertThat(database(file, "confirmations = 2").lackOfReserve()).isPresent();
  }

  @Test
  void aClusterWithASecondSiteIsWarned() {
    String site = "site { number = 1, other-nodes = [ { node = c, host = 10.1.0.1 } ] }";
    DatabaseSettings database = database(NodeFile.good(directory), site);
    assertThat(database.witnessWal()).isEmpty();
    assertThat(database.lackOfReserve()).get().asString().contains("will wait");
  }

  private static DatabaseSettings database(NodeFile file, String keys) {
    return file.with("mode = availability", keys).loaded().cluster().databases().getFirst();
  }
}
