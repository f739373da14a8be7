package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.linux.files.TestFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** File systems in memory that stand for the volumes of data, WAL and tablespaces. */
public final class TestVolumes implements AutoCloseable {
  private final List<Path> mounted = new ArrayList<>();

  /** Makes a directory the mount point of an empty volume that belongs to the user postgres. */
  public Path mount(Path directory) throws IOException {
    TestFiles.makeDirectory(directory);
    run("mount", "-t", "tmpfs", "-o", "mode=700", "regent-test", directory.toString());
    mounted.addFirst(directory);
    return TestFiles.give(directory);
  }

  /** Changes the size of a volume, so that it has this much free space. */
  public void leaveFree(Path volume, long bytes) throws IOException {
    long used = volume.toFile().getTotalSpace() - volume.toFile().getUsableSpace();
    run("mount", "-o", "remount,size=" + (used + bytes), volume.toString());
  }

  /** Detaches the volumes, even from a running server, so that their parents can be deleted. */
  @Override
  public void close() throws IOException {
    while (!mounted.isEmpty()) {
      run("umount", "--lazy", mounted.removeFirst().toString());
    }
  }

  private static void run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).start();
    String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.onExit().join().exitValue()).as(errors).isZero();
  }
}
