package dev.regent.agent.tool.setup;

import dev.regent.agent.linux.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Controls the node's systemd service on this machine.
 *
 * @param root the root of the file system, normally {@code /}
 */
public record MachineService(Path root) {
  /** Starts the node now and at each boot. Returns false if the machine has no systemd. */
  public boolean start() throws IOException {
    return run(List.of("systemctl", "enable", "--now", "regent"));
  }

  /**
   * Enables the pooler's service on an application machine, so that it starts at each boot. The
   * service is also restarted, so that a pooler that is already running loads the machine's current
   * key.
   */
  public void startPooler() throws IOException {
    run(List.of("systemctl", "enable", "regent-pooler"));
    run(List.of("systemctl", "restart", "regent-pooler"));
  }

  public boolean hasSystemd() {
    return Files.isDirectory(root.resolve("run/systemd/system"));
  }

  /** Restarts the daemon but not its PostgreSQL. Returns false if the machine has no systemd. */
  public boolean restart() throws IOException {
    return run(List.of("systemctl", "restart", "regent"));
  }

  /** Stops the daemon and its PostgreSQL. It does nothing if the machine has no systemd. */
  public void stop() throws IOException {
    run(List.of("systemctl", "stop", "regent"));
  }

  private boolean run(List<String> command) throws IOException {
    if (!hasSystemd()) {
      return false;
    }
    Commands.run(command);
    return true;
  }
}
