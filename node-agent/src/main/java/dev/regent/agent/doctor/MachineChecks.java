package dev.regent.agent.doctor;

import dev.regent.agent.process.Libc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What belongs to the machine as a whole. */
final class MachineChecks {
  private static final int ID_LETTERS = 32;
  private static final int SHOWN_LETTERS = 8;

  private MachineChecks() {}

  static Diagnosis rights() {
    return "root".equals(System.getProperty("user.name"))
        ? Diagnosis.ok("rights", "root")
        : Diagnosis.look(
            "rights",
            "this is not root: only root looks at everything here, and a node that is not root can"
                + " hold no VIP and runs PostgreSQL as its own user; run regent doctor as root");
  }

  /** A cell tells its machines from each other by this number (L6). */
  static Diagnosis identity(Path root) {
    String about = "machine-id";
    try {
      String id = Files.readString(root.resolve("etc/machine-id")).strip();
      return id.matches("[0-9a-f]{" + ID_LETTERS + "}")
          ? Diagnosis.ok(
              about,
              id.substring(0, SHOWN_LETTERS)
                  + "...: the other nodes' have to be others, which those of clones are not")
          : Diagnosis.bad(
              about,
              "/etc/machine-id holds no id, as in an image for clones; make one:"
                  + " systemd-machine-id-setup, or dbus-uuidgen > /etc/machine-id");
    } catch (IOException missing) {
      return Diagnosis.look(
          about,
          "/etc/machine-id cannot be read, so the state directory's path stands for this machine;"
              + " make one: systemd-machine-id-setup");
    }
  }

  static Diagnosis clock() {
    return Libc.isClockSynchronised()
        ? Diagnosis.ok("clock", "synchronised")
        : Diagnosis.look(
            "clock",
            "nothing synchronises it. No decision depends on it, but the times in logs and history"
                + " do; install chrony or systemd-timesyncd, unless the host of this virtual"
                + " machine does it");
  }
}
