package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.os.PeriodicTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Keeps every CPU of this machine busy, and one disk saturated with synchronous writes. */
public final class MachineLoad implements AutoCloseable {
  private static final int BLOCK_BYTES = 8 << 20;
  private static final int BLOCKS = 32;

  private final List<PeriodicTask> tasks = new ArrayList<>();
  private final Path file;

  private MachineLoad(Path file) {
    this.file = file;
  }

  /** Starts the load. It overwrites a file of 256 MiB in {@code directory} again and again. */
  public static MachineLoad start(Path directory) {
    MachineLoad load = new MachineLoad(directory.resolve("machine-load"));
    for (int cpu = Runtime.getRuntime().availableProcessors(); cpu > 0; cpu--) {
      load.tasks.add(PeriodicTask.start("busy", Duration.ZERO, Thread::new, Thread::onSpinWait));
    }
    load.tasks.add(PeriodicTask.start("disk", Duration.ZERO, Thread::new, load::write));
    return load;
  }

  private void write() {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      for (int count = 0; count < BLOCKS; count++) {
        channel.write(block.clear());
        channel.force(false);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot write " + file, failed);
    }
  }

  @Override
  public void close() {
    tasks.forEach(PeriodicTask::close);
  }
}
