package dev.regent.agent.guard.client;

import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.process.GuardMain;
import dev.regent.agent.guard.wire.GuardArguments;
import dev.regent.agent.linux.process.Priority;
import dev.regent.agent.linux.process.Supervisor;
import dev.regent.controller.journal.PrivateFiles;
import dev.regent.controller.os.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Starts the guard's JVM with the daemon's java binary, a minimal class path and a small heap. */
final class GuardJvm {
  private static final List<String> SMALL =
      List.of(
          "-Xmx16m",
          "-Xms2m",
          "-Xmn1m",
          "-Xss256k",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:CICompilerCount=1",
          "-XX:ReservedCodeCacheSize=8m",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:-UsePerfData",
          "-XX:TrimNativeHeapInterval=30000",
          "-Xshare:auto",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:ArchiveRelocationMode=0",
          "-XX:AsyncDeflationInterval=60000",
          "--enable-native-access=ALL-UNNAMED");
  private static final long DETACH_SECONDS = 10;

  private GuardJvm() {}

  /**
   * Starts the guard, and waits up to {@link #DETACH_SECONDS} for it to detach from the daemon. The
   * guard opens its socket a little later.
   */
  static void start(GuardFiles files) throws IOException {
    List<String> command = new ArrayList<>(files.settings().launcher());
    command.add(ChildJvm.program("java"));
    command.addAll(SMALL);
    command.addAll(arguments(files.settings()));
    ProcessBuilder launcher =
        Priority.ordinary(command)
            .directory(new File("/"))
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(PrivateFiles.create(files.log()).toFile()));
    launcher.environment().keySet().removeAll(Supervisor.VARIABLES);
    launcher.environment().keySet().removeAll(ChildJvm.OPTION_VARIABLES);
    awaitDetached(launcher.start(), files);
  }

  /** Returns the end of the guard's command line, which identifies its classes and settings. */
  static List<String> arguments(GuardSettings settings) throws IOException {
    List<String> words = new ArrayList<>(List.of("-cp", classPath(), GuardMain.class.getName()));
    words.addAll(GuardArguments.of(settings));
    return words;
  }

  private static void awaitDetached(Process launcher, GuardFiles files) throws IOException {
    try {
      if (launcher.waitFor(DETACH_SECONDS, TimeUnit.SECONDS) && launcher.exitValue() != 0) {
        throw new IOException("the guard could not be launched: see " + files.log());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while launching the guard", interrupted);
    }
  }

  private static String classPath() throws IOException {
    return GuardClasses.places().stream()
        .map(Path::toString)
        .collect(Collectors.joining(File.pathSeparator));
  }
}
