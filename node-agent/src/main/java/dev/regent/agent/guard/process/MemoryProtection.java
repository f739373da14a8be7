package dev.regent.agent.guard.process;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.process.Libc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/** Keeps the guard from being killed, or from waiting for the disk, when memory runs short. */
final class MemoryProtection {
  private MemoryProtection() {}

  static void apply() throws IOException {
    try {
      Files.writeString(Path.of("/proc/self/oom_score_adj"), "-1000");
    } catch (IOException notAllowed) {
      warn("could not exempt the guard from the OOM killer: " + notAllowed.getMessage());
    }
    // Future mappings are locked only if the limit on locked memory is unlimited. That limit does
    // not apply to root, but it does apply to those threads of the guard that have switched to
    // PostgreSQL's operating-system user. The JVM would crash if a mapping failed on such a thread.
    if (Account.isRoot() && !Libc.keepInMemory(isLockedMemoryUnlimited())) {
      warn("could not lock the guard's memory; it needs the capability CAP_IPC_LOCK");
    }
  }

  private static boolean isLockedMemoryUnlimited() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/limits")).stream()
        .anyMatch(line -> line.matches("Max locked memory +unlimited .*"));
  }

  private static void warn(String problem) {
    System.err.println(Instant.now() + " guard: " + problem);
  }
}
