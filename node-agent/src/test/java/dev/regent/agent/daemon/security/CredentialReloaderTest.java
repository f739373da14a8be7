package dev.regent.agent.daemon.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change in the file grants or revokes access while the node runs. */
class CredentialReloaderTest {
  private static final String NODE =
      """
      regent.self = w
      regent.cell {
        name = shop
        nodes = [
          { name = a, role = data, host = 10.0.0.1 }
          { name = b, role = data, host = 10.0.0.2 }
          { name = w, role = witness, host = 10.0.0.3 }
        ]
        databases = [
          { name = orders, voters = [a, b, w], data-nodes = [{ node = a }, { node = b }] }
        ]
        security { keys { a = A, b = B, w = C }, tokens { TOKENS } }
      }
      """
          .replace("= A", "= " + "a".repeat(64))
          .replace("= B", "= " + "b".repeat(64))
          .replace("= C", "= " + "c".repeat(64));
  private static final String ANN = "ann = \"admin %s\"".formatted("1".repeat(64));

  @TempDir Path directory;

  private Path write(String tokens) throws IOException {
    return Files.writeString(directory.resolve("node.conf"), NODE.replace("TOKENS", tokens));
  }

  @Test
  void theCurrentFileAppliesAndAnInvalidOneChangesNothing() throws IOException {
    Path file = write("");
    LoadResult.Loaded started = (LoadResult.Loaded) ConfigLoader.load(file);
    CredentialReloader cluster = new CredentialReloader(file, started.cluster());
    assertThat(tokens(cluster)).isEmpty();

    write(ANN);
    assertThat(tokens(cluster)).isEmpty();
    cluster.look();
    assertThat(tokens(cluster)).containsExactly("ann");

    write("ann = admin");
    cluster.look();
    assertThat(tokens(cluster)).containsExactly("ann");

    Files.writeString(file, Files.readString(write("")).replaceFirst("security .*", ""));
    cluster.look();
    assertThat(tokens(cluster)).as("an open cell takes more than a line").containsExactly("ann");

    write("");
    cluster.look();
    assertThat(tokens(cluster)).isEmpty();
  }

  private static Set<String> tokens(CredentialReloader cluster) {
    return cluster.get().security().orElseThrow().tokens().keySet();
  }
}
