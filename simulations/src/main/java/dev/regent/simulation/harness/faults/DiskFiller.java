package dev.regent.simulation.harness.faults;

import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Server;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file next to the data directory that takes all free space on a data node's small disk. */
public record DiskFiller(Path file) {
  private static final int CHUNK = 4096;
  private static final long LARGEST_DISK_BYTES = 4L << 30;

  public static DiskFiller of(Server server) {
    return new DiskFiller(server.dataDirectory().resolveSibling("filler"));
  }

  /** Returns when there is no room left. It refuses to fill anything but a small disk. */
  public void fill() {
    if (file.resolveSibling(".").toFile().getTotalSpace() > LARGEST_DISK_BYTES) {
      throw new DrillFailed("%s is not on a small disk, so it is not filled".formatted(file));
    }
    byte[] chunk = new byte[CHUNK];
    try (OutputStream out = Files.newOutputStream(file)) {
      while (true) {
        out.write(chunk);
      }
    } catch (IOException failed) {
      // The write is expected to fail. PostgreSQL may have freed a little space since then, so the
      // failure is an error only if more space is free than this file has taken.
      if (file.resolveSibling(".").toFile().getUsableSpace() > file.toFile().length()) {
        throw new DrillFailed("cannot fill the disk: " + failed.getMessage(), failed);
      }
    }
  }

  public void remove() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException failed) {
      throw new DrillFailed("cannot make room: " + failed.getMessage(), failed);
    }
  }
}
