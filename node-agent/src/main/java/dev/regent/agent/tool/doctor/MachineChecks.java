package dev.regent.agent.tool.doctor;

import dev.regent.agent.guard.process.LinuxWatchdog;
import dev.regent.agent.linux.process.KernelRelease;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.service.hook.HookUser;
import dev.regent.config.settings.local.Hooks;
import dev.regent.config.settings.local.WatchdogSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that concern the machine as a whole. */
final class MachineChecks {
  private static final int ID_LETTERS = 32;
  private static final int SHOWN_LETTERS = 8;

  private MachineChecks() {}

  /** Reports the user as which each hook would run. */
  static List<Diagnosis> hooks(Hooks hooks) {
    return Stream.of(hooks.onRoleChange(), hooks.prePromote(), hooks.fence(), hooks.notification())
        .flatMap(Optional::stream)
        .distinct()
        .map(file -> hook(Path.of(file), hooks.user()))
        .toList();
  }

  private static Diagnosis hook(Path file, Optional<String> configured) {
    try {
      HookUser user = HookUser.of(file, configured);
      return user.warning()
          .map(warning -> Diagnosis.look("hook", warning))
          .orElse(Diagnosis.ok("hook", "%s runs as %s".formatted(file, user.name())));
    } catch (NoSuchFileException missing) {
      return Diagnosis.look("hook", file + " does not exist; install it, or remove the setting");
    } catch (IOException failed) {
      return Diagnosis.look("hook", "%s cannot run: %s".formatted(file, failed.getMessage()));
    }
  }

  static Diagnosis rights() {
    return "root".equals(System.getProperty("user.name"))
        ? Diagnosis.ok("rights", "root")
        : Diagnosis.look(
            "rights",
            "some checks need root, and a daemon that is not root cannot hold a VIP and"
                + " runs PostgreSQL as its own user; run regent doctor as root");
  }

  static Optional<String> id(Path root) {
    try {
      return Optional.of(Files.readString(root.resolve("etc/machine-id")).strip());
    } catch (IOException missing) {
      return Optional.empty();
    }
  }

  /** Checks the machine-id, by which a cluster distinguishes its machines (L6). */
  static Diagnosis identity(Path root) {
    String about = "machine-id";
    Optional<String> id = id(root);
    if (id.isEmpty()) {
      return Diagnosis.look(
          about,
          "/etc/machine-id cannot be read, so the state directory's path identifies this machine;"
              + " make one: systemd-machine-id-setup");
    }
    return id.get().matches("[0-9a-f]{" + ID_LETTERS + "}")
        ? Diagnosis.ok(
            about,
            id.get().substring(0, SHOWN_LETTERS)
                + "...: it must differ on every node, so check it on cloned machines")
        : Diagnosis.bad(
            about,
            "/etc/machine-id holds no ID, as in a template image; create one with"
                + " systemd-machine-id-setup, or dbus-uuidgen > /etc/machine-id");
  }

  /**
   * Checks that the watchdog device accepts the timeout that the guard will set.
   *
   * @param running whether the node runs, in which case its guard may have the device open
   */
  static Diagnosis watchdog(WatchdogSettings watchdog, Duration timeout, boolean running) {
    String about = "watchdog";
    if (watchdog.mode() == WatchdogSettings.Mode.OFF) {
      return Diagnosis.ok(about, "not configured");
    }
    Path device = Path.of(watchdog.device());
    try {
      LinuxWatchdog.requireFit(device);
      if (!Files.isWritable(device)) {
        return Diagnosis.look(about, device + " was not tried; run regent doctor as root");
      }
      return LinuxWatchdog.tryOut(device, timeout)
          ? Diagnosis.ok(
              about, "%s accepts a timeout of %d s".formatted(device, timeout.toSeconds()))
          : Diagnosis.look(
              about,
              device
                  + " was not tried, because the kernel does not say whether it can be stopped;"
                  + " check guard.log after a switchover to this node");
    } catch (IOException unfit) {
      if (running && LinuxWatchdog.isBusy(unfit)) {
        return Diagnosis.ok(about, device + " is in use, as it is while this node is the primary");
      }
      String text =
          Files.exists(device)
              ? String.valueOf(unfit.getMessage())
              : "load a driver, for example with modprobe softdog, or change watchdog.mode: "
                  + unfit.getMessage();
      return watchdog.mode() == WatchdogSettings.Mode.REQUIRED
          ? Diagnosis.bad(about, "this node cannot become the primary; " + text)
          : Diagnosis.look(about, text);
    }
  }

  static Diagnosis kernel(KernelRelease release) {
    String about = "kernel";
    if (release.syncfsReportsErrors()) {
      return Diagnosis.ok(about, release.name());
    }
    return Diagnosis.look(
        about,
        "with Linux %s recovery from a crash takes longer%s; 5.8 or later fixes that"
            .formatted(
                release.name(),
                release.hasPidfd() ? "" : ", and the end of PostgreSQL is noticed later"));
  }

  static Diagnosis clock() {
    return Libc.isClockSynchronised()
        ? Diagnosis.ok("clock", "synchronised")
        : Diagnosis.look(
            "clock",
            "it is not synchronized. No failover depends on it, but the times"
                + " in logs and the history do; install chrony or"
                + " systemd-timesyncd, unless the hypervisor sets the clock");
  }
}
