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
  private final FileChannel file;

  private MachineLoad(FileChannel file) {
    this.file = file;
  }

  /**
   * Starts the load. It overwrites a file of 256 MiB in {@code directory} again and again. The file
   * is unlinked as soon as it is open, so it does not outlive a process that is killed.
   */
  public static MachineLoad start(Path directory) {
    MachineLoad load = new MachineLoad(open(directory.resolve("machine-load")));
    for (int cpu = Runtime.getRuntime().availableProcessors(); cpu > 0; cpu--) {
      load.tasks.add(PeriodicTask.start("busy", Duration.ZERO, Thread::new, Thread::onSpinWait));
    }
    load.tasks.add(PeriodicTask.start("disk", Duration.ZERO, Thread::new, load::write));
    return load;
  }

  private static FileChannel open(Path file) {
    try {
      return FileChannel.open(
          file,
          StandardOpenOption.CREATE,
          StandardOpenOption.WRITE,
          StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot create " + file, failed);
    }
  }

  private void write() {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    try {
      for (long count = 0; count < BLOCKS; count++) {
        file.write(block.clear(), count * BLOCK_BYTES);
        file.force(false);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot write the file that loads the disk", failed);
    }
  }

  @Override
  public void close() {
    tasks.forEach(PeriodicTask::close);
    try {
      file.close();
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot close the file that loads the disk", failed);
    }
  }
}
