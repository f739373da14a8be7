package dev.regent.agent.tool.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.controller.tls.Authority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests what {@code regent security enable} writes on three machines, and what it rolls back. */
@Tag("process")
@Execution(ExecutionMode.SAME_THREAD) // The port for joining is fixed.
class SecuringFilesTest {
  private static final String CLUSTER =
      """
      regent.cell {
        name = shop
        nodes = [{ name = a, role = data, host = 127.0.68.1 }
          { name = b, role = data, host = 127.0.68.2 }
          { name = w, role = witness, host = 127.0.68.3 }]
        databases = [{ name = orders, voters = [a, b, w], data-nodes = [{ node = a }, { node = b }]
          vip { address = "192.0.2.100/24", device = eth0 } }]
      }
      """;
  private static final List<String> NODES = List.of("a", "b", "w");

  @TempDir Path directory;

  @Test
  void allMachinesOrNoneAreSecuredAndTheWitnessGetsNoAuthority() throws Exception {
    for (String name : NODES) {
      Files.createDirectories(file(name, "state/secrets"));
      Files.writeString(file(name, "cell.conf"), CLUSTER);
      String server =
          name.equals("w") ? "" : "postgres = [{ database = orders, data-directory = data }]";
      Files.writeString(
          file(name, "node.conf"),
          "include \"cell.conf\"\nregent.self = %s\nregent.node { state-directory = state\n%s }"
              .formatted(name, server));
    }
    // The first machine writes last.
    for (String unable : List.of("a", "b")) {
      Path node = file(unable, "node.conf");
      String own = Files.readString(node);
      // The file becomes invalid once the section exists, so the check after the writes fails.
      Files.writeString(node, own + "\nregent.self = ${?regent.cell.security.postgres-tls}\n");
      assertThatThrownBy(this::enable).hasMessageContaining("still unsecured");
      assertOpen();
      assertThat(NODES)
          .allSatisfy(name -> assertThat(file(name, "state/secrets")).isEmptyDirectory());
      Files.writeString(node, own);
    }
    enable();

    assertThat(NODES).filteredOn(this::hasAuthority).containsExactly("a", "b");
    assertThat(file("b", "state/secrets/regent_repl.password"))
        .hasSameTextualContentAs(file("a", "state/secrets/regent_repl.password"));
    assertThat(file("w", "state/secrets")).isEmptyDirectory();
    assertThat(file("a", "cell.conf")).content().contains("postgres-tls = verify-full");
    assertThat(NODES)
        .allSatisfy(name -> {
          assertThat(on(name).settings().cluster().security())
              .isPresent()
              .isEqualTo(on("a").settings().cluster().security());
          assertThat(file(name, "cell.conf.open")).hasContent(CLUSTER);
        });
  }

  @Test
  void eachNodeKeepsItsOwnNameForTheSharedFile() throws Exception {
    for (String name : NODES) {
      String word = name.equals("b") ? "cell" : "cluster";
      Files.createDirectories(file(name, "state/secrets"));
      Files.writeString(
          file(name, word + ".conf"), CLUSTER.replace("regent.cell", "regent." + word));
      String server =
          name.equals("w") ? "" : "postgres = [{ database = orders, data-directory = data }]";
      Files.writeString(
          file(name, "node.conf"),
          "include \"%s.conf\"\nregent.self = %s\nregent.node { state-directory = state\n%s }"
              .formatted(word, name, server));
    }

    enable(() -> {});

    assertThat(file("a", "cluster.conf")).content().contains("regent.cluster.security {");
    assertThat(file("w", "cluster.conf")).hasSameTextualContentAs(file("a", "cluster.conf"));
    assertThat(file("b", "cell.conf")).content().contains("regent.cell.security {");
  }

  private void enable() throws Exception {
    enable(this::assertOpen);
  }

  private void enable(Runnable beforeWriting) throws Exception {
    try (ExecutorService others = Executors.newCachedThreadPool()) {
      on("a")
          .lead(
              (node, token) -> {
                var _ =
                    others.submit(() -> {
                      on(node.name()).join("127.0.68.1", token);
                      return node;
                    });
              },
              beforeWriting::run);
    }
  }

  private void assertOpen() {
    NODES.forEach(name -> assertThat(file(name, "cell.conf")).hasContent(CLUSTER));
  }

  private boolean hasAuthority(String name) {
    return Files.exists(file(name, "state/secrets").resolve(Authority.FILE));
  }

  private Securing on(String name) {
    Path node = file(name, "node.conf");
    return new Securing(node, (LoadResult.Loaded) ConfigLoader.load(node), _ -> {});
  }

  private Path file(String node, String name) {
    return directory.resolve(node).resolve(name);
  }

  @Test
  void noTokenIsGivenForMoreThanAnHour() {
    assertThatThrownBy(() -> new JoinServer.Invitation(List.of(), Duration.ofMinutes(61)))
        .hasMessageContaining("at most one hour");
  }
}
