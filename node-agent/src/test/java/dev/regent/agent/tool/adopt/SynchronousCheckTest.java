package dev.regent.agent.tool.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.tool.adopt.SynchronousCheck.Patroni;
import dev.regent.agent.tool.adopt.SynchronousCheck.Sender;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The primary a has the standbys b and c. */
class SynchronousCheckTest {
  private static final Sender B = new Sender("b", "quorum", true);
  private static final Sender C = new Sender("c", "quorum", true);
  private static final String PROTECTION = "mode = protection";

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''             | mode = performance                   | ''
          ANY 1 (b, c)   | mode = protection                    | ''
          ANY 1 (b, c)   | ''                                   | ''
          ANY 1 (b, c)   | mode = availability                  | CHANGES .* goes on alone .*
          *              | mode = performance                   | OBSTACLE .* would not .*
          any 2(b,"C")   | mode = protection                    | OBSTACLE .* confirmations = 2 .*
          2 (b, c)       | mode = protection                    | OBSTACLE .* confirmations = 2 .*
          FIRST 2 (b, c) | mode = protection, confirmations = 2 | ''
          """)
  void comparesTheListWithTheMode(String names, String keys, String expected) throws IOException {
    assertThat(findings(new SynchronousCheck(names, List.of(B, C), Optional.empty()), keys, ""))
        .matches(expected);
  }

  @Test
  void aStandbyThatMayNotBeSynchronousDoesNotCount() throws IOException {
    var check = new SynchronousCheck("ANY 2 (b, c)", List.of(B, C), Optional.empty());
    assertThat(findings(check, PROTECTION + ", confirmations = 2", "delay = 1 h"))
        .matches("OBSTACLE .* only 1 of the data nodes .*");
  }

  @Test
  void aSynchronousClientOutsideTheClusterIsRefused() throws IOException {
    List<Sender> archiver = List.of(B, C, new Sender("Barman", "quorum", false));
    assertThat(findings(new SynchronousCheck("ANY 1 (barman, b, c)", archiver, Optional.empty())))
        .matches("OBSTACLE commits wait for Barman.*");
    assertThat(findings(new SynchronousCheck("ANY 1 (*)", archiver, Optional.empty()))).isEmpty();

    List<Sender> three = List.of(B, C, new Sender("far", "quorum", true));
    assertThat(findings(new SynchronousCheck("ANY 1 (b, c, far)", three, Optional.empty())))
        .matches("OBSTACLE .* not a data node .*");
  }

  @Test
  void aChoiceAmongTheStandbysIsNamedUnlessItIsKept() throws IOException {
    var check =
        new SynchronousCheck(
            "b",
            List.of(new Sender("b", "sync", true), new Sender("c", "async", true)),
            Optional.empty());
    assertThat(findings(check)).matches("WARNING any standby .*");
    assertThat(findings(check, PROTECTION, "never-synchronous = yes")).isEmpty();
  }

  /** Patroni has emptied the list, as it does while no standby is connected. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          on     | 1 | ''                                 | ''
          on     | 1 | mode = performance                 | OBSTACLE .* = availability .*
          strict | 1 | mode = availability                | OBSTACLE .* = protection .*
          on     | 5 | ''                                 | OBSTACLE .* confirmations = 2 .*
          off    | 2 | mode = performance                 | OBSTACLE .* max-lag = 4096 .*
          off    | 2 | mode = performance, max-lag = 4096 | ''
          """)
  void comparesPatronisLiveSettings(String mode, long count, String rest, String expected)
      throws IOException {
    Patroni patroni =
        new Patroni(!mode.equals("off"), mode.equals("strict"), count, Optional.of(4096L));
    assertThat(findings(new SynchronousCheck("", List.of(), Optional.of(patroni)), rest, ""))
        .matches(expected);
  }

  private String findings(SynchronousCheck check) throws IOException {
    return findings(check, PROTECTION, "");
  }

  private String findings(SynchronousCheck check, String keys, String ofC) throws IOException {
    String text =
        """
        regent.self = a
        regent.node.postgres = [ { database = orders, data-directory = /data } ]
        regent.cluster {
          name = shop
          nodes = [
            { name = a, role = data, host = 10.0.0.1 }
            { name = b, role = data, host = 10.0.0.2 }
            { name = c, role = data, host = 10.0.0.3 } ]
          databases = [ { name = orders, voters = [a, b, c]
            data-nodes = [ { node = a }, { node = b }, { node = c, %s } ]
            %s } ]
        }
        """
            .formatted(ofC, keys);
    var loaded =
        (LoadResult.Loaded) ConfigLoader.load(Files.writeString(directory.resolve("a.conf"), text));
    DatabaseSettings database = loaded.cluster().databases().getFirst();
    return check.findings(database, new NodeId("a")).stream()
        .map(one -> "%s %s %s".formatted(one.kind(), one.text(), one.command().orElse("")))
        .collect(Collectors.joining("\n"));
  }
}
