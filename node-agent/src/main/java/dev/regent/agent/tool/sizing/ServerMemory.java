package dev.regent.agent.tool.sizing;

import dev.regent.agent.engine.container.Container;
import dev.regent.agent.engine.container.RunningContainer;
import dev.regent.agent.linux.process.Memory;
import dev.regent.agent.linux.systemd.ServiceUnit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the memory limit under which this daemon starts PostgreSQL. */
public final class ServerMemory {
  private static final Path ROOT = Path.of("/");

  private ServerMemory() {}

  /**
   * Returns the memory available to a server. A stopped container has no control group, so it is
   * treated like a server without a container.
   */
  public static Memory of(Optional<Container> container) throws IOException {
    Optional<RunningContainer> running =
        container.isPresent() ? container.get().look() : Optional.empty();
    if (running.isPresent()) {
      return Memory.ofProcess(ROOT, running.get().first().pid());
    }
    return ServiceUnit.of(System.getenv()).isPresent()
        ? Memory.ofScope(ROOT)
        : Memory.ofProcess(ROOT, ProcessHandle.current().pid());
  }
}
