package dev.regent.agent.linux.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TraversableDirectoriesTest {
  private static final int STRICT = 077;

  @TempDir private Path root;

  @Test
  void othersGetThroughWhatIsMadeUnderAStrictUmask() throws Throwable {
    int before = umask(STRICT);
    try {
      Path kept = Files.createDirectory(root.resolve("kept"));
      TraversableDirectories.make(kept.resolve("run/orders"));
      assertThat(permissions(kept.resolve("run/orders"))).isEqualTo("rwx--x--x");
      assertThat(permissions(kept.resolve("run"))).isEqualTo("rwx--x--x");
      assertThat(permissions(kept)).as("somebody else's").isEqualTo("rwx------");

      TraversableDirectories.makeOwn(kept);
      assertThat(permissions(kept)).isEqualTo("rwx--x--x");
    } finally {
      umask(before);
    }
  }

  private static String permissions(Path directory) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
  }

  @SuppressWarnings("restricted")
  private static int umask(int mask) throws Throwable {
    Linker linker = Linker.nativeLinker();
    return (int)
        linker
            .downcallHandle(
                linker.defaultLookup().findOrThrow("umask"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT))
            .invokeExact(mask);
  }
}
