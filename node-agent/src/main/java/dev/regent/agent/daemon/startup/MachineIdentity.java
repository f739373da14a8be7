package dev.regent.agent.daemon.startup;

import dev.regent.config.settings.local.LocalSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Identifies the machine on which a voter runs (L6). */
public final class MachineIdentity {
  private MachineIdentity() {}

  /**
   * Returns the content of {@code /etc/machine-id}, or the state directory's path if that file does
   * not exist.
   */
  public static String of(LocalSettings local) throws Refused {
    try {
      Path id = Path.of("/etc/machine-id");
      return Files.exists(id)
          ? Files.readString(id).strip()
          : Path.of(local.stateDirectory()).toRealPath().toString();
    } catch (IOException e) {
      throw new Refused("cannot identify this machine: " + e.getMessage(), e);
    }
  }
}
