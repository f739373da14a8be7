package dev.regent.agent.guard.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.linux.process.Device;
import dev.regent.agent.linux.process.DeviceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("H4: the operations on a Linux watchdog device")
class LinuxWatchdogTest {
  private static final Path DEVICE = Path.of("/dev/watchdog");

  @TempDir private Path directory;
  private final List<String> calls = new ArrayList<>();
  private int driverTakes = 2;
  private int shortest = 1;
  private boolean broken;

  @Test
  @DisplayName("H4: the first feed opens the device and sets the timeout, and later feeds write")
  void opensWithTheFirstFeed() throws IOException {
    WatchdogDevice watchdog = standIn();
    watchdog.rest();
    assertThat(calls).isEmpty();

    watchdog.feed();
    watchdog.feed();

    assertThat(calls).containsExactly("open", "c0045706 2", "write 0");
  }

  @Test
  @DisplayName("H4: V is written before closing, or the kernel would still reset the machine")
  void stopsItBeforeClosing() throws IOException {
    WatchdogDevice watchdog = standIn();
    watchdog.feed();

    watchdog.rest();
    watchdog.rest();
    watchdog.feed();

    assertThat(calls)
        .containsExactly("open", "c0045706 2", "write 86", "close", "open", "c0045706 2");
  }

  @Test
  @DisplayName("H4: a device whose driver sets a different timeout is stopped and refused")
  void refusesAnotherTimeout() {
    for (int taken : List.of(1, 60)) {
      calls.clear();
      driverTakes = taken;

      assertThatThrownBy(standIn()::feed)
          .hasMessage("/dev/watchdog: its driver took a timeout of " + taken + " s instead of 2 s");
      assertThat(calls).containsExactly("open", "c0045706 2", "write 86", "close");
    }
  }

  @Test
  @DisplayName("H4: a device that could not be stopped stays open for another attempt")
  void staysOpenWhenTheStopFailed() throws IOException {
    WatchdogDevice watchdog = standIn();
    watchdog.feed();
    broken = true;
    assertThatThrownBy(watchdog::rest).isInstanceOf(IOException.class);
    broken = false;

    watchdog.rest();

    assertThat(calls).containsExactly("open", "c0045706 2", "write 86", "close");
  }

  @Test
  @DisplayName("H4: the device is not started again after the guard has shut down")
  void isNotFedAfterTheEnd() throws IOException {
    WatchdogDevice watchdog = standIn();
    watchdog.feed();

    watchdog.end();

    assertThatThrownBy(watchdog::feed).hasMessage("the guard ends");
    assertThat(calls).endsWith("write 86", "close");
  }

  @Test
  @DisplayName("H4: a file that is not a watchdog is refused by name and left unchanged")
  void refusesWhatIsNoWatchdog() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "content");

    assertThatThrownBy(real(Path.of("/dev/null"))::feed)
        .hasMessage("/dev/null does not accept a timeout, so it is not a watchdog");
    assertThatThrownBy(real(file)::feed).hasMessage(file + " is no character device");
    assertThatThrownBy(real(directory.resolve("none"))::feed)
        .hasMessageEndingWith("none does not exist: is a watchdog driver loaded?");
    assertThat(file).hasContent("content");
  }

  @Test
  @DisplayName("H4: a device with nowayout is not opened, because it could never be stopped")
  void knowsOneThatCannotBeStopped() throws IOException {
    Path sys = directory;
    Files.createDirectories(sys.resolve("watchdog0"));
    Path alias = Files.createFile(directory.resolve("watchdog"));
    assertThat(LinuxWatchdog.isUnstoppable(sys, alias)).isFalse();
    Files.writeString(sys.resolve("watchdog0/nowayout"), "0\n");
    assertThat(LinuxWatchdog.isUnstoppable(sys, alias)).isFalse();

    Files.writeString(sys.resolve("watchdog0/nowayout"), "1\n");

    assertThat(LinuxWatchdog.isUnstoppable(sys, alias)).isTrue();
  }

  @Test
  @DisplayName("H4: a trial finds a timeout that the driver refuses, and always stops the device")
  void aTrialFindsARefusedTimeout() throws IOException {
    LinuxWatchdog watchdog = standIn(Files.createFile(directory.resolve("watchdog")));
    assertThat(watchdog.tryOut(directory)).as("it may be impossible to stop").isFalse();
    assertThat(calls).isEmpty();
    Files.createDirectories(directory.resolve("watchdog0"));
    Files.writeString(directory.resolve("watchdog0/nowayout"), "0\n");

    assertThat(watchdog.tryOut(directory)).isTrue();
    assertThat(calls).containsExactly("open", "c0045706 2", "write 86", "close");

    calls.clear();
    shortest = 3;
    assertThatThrownBy(() -> watchdog.tryOut(directory))
        .hasMessageContainingAll("refuses a timeout of 2 s", "raise lease.ttl");
    assertThat(calls).containsExactly("open", "c0045706 2", "write 86", "close");
  }

  private static LinuxWatchdog real(Path device) {
    return LinuxWatchdog.at(device, Duration.ofSeconds(2));
  }

  private LinuxWatchdog standIn() {
    return standIn(DEVICE);
  }

  private LinuxWatchdog standIn(Path device) {
    return new LinuxWatchdog(
        device,
        Duration.ofSeconds(2),
        path -> {
          calls.add("open");
          return new Recorded();
        });
  }

  private final class Recorded implements Device {
    @Override
    public int exchange(long request, int value) throws IOException {
      calls.add(Long.toHexString(request) + " " + value);
      if (value < shortest) {
        throw new DeviceFile.Failed("ioctl", DeviceFile.EINVAL, "Invalid argument");
      }
      return driverTakes;
    }

    @Override
    public void write(byte value) throws IOException {
      if (broken) {
        throw new IOException("write: Input/output error");
      }
      calls.add("write " + value);
    }

    @Override
    public void close() {
      calls.add("close");
    }
  }
}
