package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.TestNode;
import java.nio.file.Path;
import java.util.List;

/** Compiles {@code src/test/c/threads.c} and creates its functions on a node. */
final class ThreadsExtension {
  private ThreadsExtension() {}

  /** The result also contains the commit library, whose entry point is renamed to disable it. */
  static void install(TestNode node) throws Exception {
    Path library = Nodes.buildLibrary(node, "-pthread -D_PG_init=inactive ../../test/c/threads.c");
    for (String function : List.of("start_thread", "cancel_during_next_wait")) {
      Nodes.execute(
          node,
          "CREATE FUNCTION public.%s() RETURNS void LANGUAGE c AS '%s'"
              .formatted(function, library));
    }
  }
}
