package dev.regent.agent.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.postgres.TestNode;
import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.layout.Versions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Compiles {@code src/test/c/threads.c} and creates its functions on a node. */
final class ThreadsExtension {
  private ThreadsExtension() {}

  /**
   * Uses the commit library's build script, which knows where each version's headers are. The
   * result also contains that library, so its entry point is renamed to keep it inactive.
   */
  static void install(TestNode node) throws Exception {
    String major = Integer.toString(Versions.of(Layout.of(node.settings)));
    Path directory = node.root.resolve("threads");
    ProcessBuilder build =
        new ProcessBuilder(
            "sh", "-c", "src/main/c/build \"$0\" $(uname -m) $1", directory.toString(), major);
    build.environment().put("CFLAGS", "-pthread -D_PG_init=inactive ../../test/c/threads.c");
    Process compiler = build.redirectErrorStream(true).start();
    String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(compiler.waitFor()).as(output).isZero();

    Path library = directory.resolve(major).resolve(ShippedLibrary.FILE);
    for (String function : List.of("start_thread", "cancel_during_next_wait")) {
      Nodes.execute(
          node,
          "CREATE FUNCTION public.%s() RETURNS void LANGUAGE c AS '%s'"
              .formatted(function, library));
    }
  }
}
