package dev.regent.agent.guard.process;

import dev.regent.agent.linux.process.Device;
import dev.regent.agent.linux.process.DeviceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A Linux watchdog device. Opening it starts it, writing any byte feeds it, and writing {@code V}
 * just before closing stops it.
 *
 * <p>A device is refused if it is not a character device, is in use, or cannot be stopped
 * (nowayout). It is also refused if its driver sets another timeout than the requested one: a
 * longer one would reset the machine after the lease has ended, and a shorter one would reset it
 * under a healthy guard. If the driver does not support {@code V}, every close stops the watchdog,
 * including the close that happens when the guard is killed.
 *
 * <p>See Documentation/watchdog/watchdog-api.rst and the watchdog's sysfs attributes in
 * Documentation/ABI/testing of the Linux sources.
 */
public final class LinuxWatchdog implements WatchdogDevice {
  /** WDIOC_SETTIMEOUT sets the timeout in seconds, and returns the value that the driver chose. */
  static final long SET_TIMEOUT = 0xC0045706L;

  static final byte ALIVE = 0;
  static final byte MAGIC_CLOSE = 'V';

  private static final Path SYS = Path.of("/sys/class/watchdog");
  private static final int FORMAT = 0170000;
  private static final int CHARACTER_DEVICE = 0020000;

  private final Path path;
  private final int seconds;
  private final Opener opener;
  private Optional<Device> device = Optional.empty();
  private boolean ended;

  LinuxWatchdog(Path path, Duration timeout, Opener opener) {
    this.path = path;
    this.seconds = Math.toIntExact(timeout.toSeconds());
    this.opener = opener;
  }

  /** Opens the device. */
  interface Opener {
    Device open(Path device) throws IOException;
  }

  /** Returns the watchdog for a real device file. */
  static LinuxWatchdog at(Path path, Duration timeout) {
    return new LinuxWatchdog(path, timeout, LinuxWatchdog::openChecked);
  }

  /**
   * Starts the watchdog with this timeout and stops it at once, because a driver reveals in no
   * other way which timeouts it accepts.
   *
   * @return false if it was not tried, because the kernel does not confirm that it can be stopped
   * @throws IOException with the reason why a guard could not use it
   */
  public static boolean tryOut(Path path, Duration timeout) throws IOException {
    requireFit(path);
    return at(path, timeout).tryOut(SYS);
  }

  boolean tryOut(Path sys) throws IOException {
    if (!nowayout(sys, path).equals("0")) {
      return false;
    }
    feed();
    rest();
    return true;
  }

  /** Returns whether the device was refused because a process has it open. */
  public static boolean isBusy(IOException refused) {
    return refused.getCause() instanceof DeviceFile.Failed failed
        && failed.errno() == DeviceFile.EBUSY;
  }

  /** Loads the code for feeding, so that the first feed takes no longer than later ones. */
  static void drill() throws IOException {
    LinuxWatchdog nothing = at(Path.of("/dev/null"), Duration.ofSeconds(1));
    try {
      nothing.feed();
    } catch (IOException expected) {
      nothing.rest();
    }
  }

  @Override
  public synchronized void feed() throws IOException {
    if (ended) {
      throw new IOException("the guard ends");
    }
    if (device.isPresent()) {
      device.get().write(ALIVE);
    } else {
      device = Optional.of(started());
    }
  }

  @Override
  public synchronized void rest() throws IOException {
    if (device.isPresent()) {
      Device open = device.get();
      open.write(MAGIC_CLOSE);
      device = Optional.empty();
      open.close();
    }
  }

  @Override
  public synchronized void end() throws IOException {
    ended = true;
    rest();
  }

  // Opens the device and sets its timeout, which also feeds it.
  private Device started() throws IOException {
    Device open = open();
    try {
      int taken = open.exchange(SET_TIMEOUT, seconds);
      if (taken == seconds) {
        return open;
      }
      throw new IOException(
          path + ": its driver took a timeout of " + taken + " s instead of " + seconds + " s");
    } catch (IOException refused) {
      open.write(MAGIC_CLOSE);
      open.close();
      throw named(refused);
    }
  }

  private Device open() throws IOException {
    try {
      return opener.open(path);
    } catch (IOException refused) {
      throw named(refused);
    }
  }

  private IOException named(IOException refused) {
    return switch (refused) {
      case DeviceFile.Failed failed when failed.errno() == DeviceFile.EBUSY ->
          new IOException(
              path
                  + " is in use: one process can have it, so no second guard of this node, no"
                  + " watchdogd, and no RuntimeWatchdogSec of systemd",
              failed);
      case DeviceFile.Failed failed when failed.errno() == DeviceFile.ENOTTY ->
          new IOException(path + " does not accept a timeout, so it is not a watchdog", failed);
      case DeviceFile.Failed failed when failed.errno() == DeviceFile.EINVAL ->
          new IOException(
              ("%s refuses a timeout of %d s, which is half of lease.ttl; raise lease.ttl (Intel's"
                      + " iTCO_wdt needs at least 6 s), or use another driver such as softdog")
                  .formatted(path, seconds),
              failed);
      case DeviceFile.Failed failed -> new IOException(path + ": " + failed.getMessage(), failed);
      case IOException other -> other;
    };
  }

  private static Device openChecked(Path path) throws IOException {
    requireFit(path);
    return DeviceFile.open(path);
  }

  /**
   * Checks, without opening the path, that it is a character device and is not known to be
   * unstoppable. Feeding a regular file by mistake would damage that file.
   *
   * @throws IOException with the reason why a guard would refuse the device
   */
  public static void requireFit(Path path) throws IOException {
    if (!Files.exists(path)) {
      throw new IOException(path + " does not exist: is a watchdog driver loaded?");
    }
    int mode = (int) Files.getAttribute(path, "unix:mode");
    if ((mode & FORMAT) != CHARACTER_DEVICE) {
      throw new IOException(path + " is no character device");
    }
    if (isUnstoppable(SYS, path)) {
      throw new IOException(path + " cannot be stopped once started: its driver has nowayout set");
    }
  }

  /** Returns whether the kernel reports nowayout, or false if it does not publish the attribute. */
  static boolean isUnstoppable(Path sys, Path device) throws IOException {
    return nowayout(sys, device).equals("1");
  }

  /** Returns 0 or 1, or an empty string where the kernel does not publish the attribute. */
  private static String nowayout(Path sys, Path device) throws IOException {
    String name = String.valueOf(device.toRealPath().getFileName());
    Path file = sys.resolve(name.equals("watchdog") ? "watchdog0" : name).resolve("nowayout");
    return Files.exists(file, LinkOption.NOFOLLOW_LINKS) ? Files.readString(file).strip() : "";
  }
}
