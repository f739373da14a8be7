package dev.regent.agent.tool.setup;

import dev.regent.agent.linux.process.Memory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Lets PostgreSQL use huge pages. Without them, each server process has page tables of its own for
 * {@code shared_buffers}, and freeing those takes most of a busy server's shutdown.
 *
 * <p>The pages are not reserved. The kernel provides them when a server starts and takes them back
 * when it stops, so a change of {@code shared_buffers} wastes no memory. If it has none to give,
 * PostgreSQL's default {@code huge_pages = try} uses ordinary pages.
 *
 * @param root the root of the file system, normally {@code /}
 */
public record HugePages(Path root) {
  public static final String FILE = "etc/sysctl.d/60-regent.conf";

  /** Returns the kernel's file with the number of pages that it provides on demand. */
  public Path limitFile() {
    return root.resolve("proc/sys/vm/nr_overcommit_hugepages");
  }

  /** Returns the number of pages in half of the memory, which is the limit for shared_buffers. */
  public long wanted() throws IOException {
    return Memory.ofScope(root).totalBytes() / 2 / Memory.hugePageSize(root);
  }

  /**
   * Allows huge pages now and after each boot, and returns whether it did. It leaves the kernel
   * alone in a container, and where the administrator has configured huge pages already.
   */
  public boolean allow() throws IOException {
    if (Files.exists(root.resolve("run/systemd/container"))
        || !Files.isWritable(limitFile())
        || !Files.isDirectory(root.resolve(FILE).resolveSibling("."))
        || !isZero(limitFile())
        || !isZero(limitFile().resolveSibling("nr_hugepages"))) {
      return false;
    }
    long pages = wanted();
    Files.writeString(limitFile(), Long.toString(pages));
    Files.writeString(
        root.resolve(FILE),
        "# Written by regent setup. Huge pages shorten PostgreSQL's shutdown in a switchover.\n"
            + "vm.nr_overcommit_hugepages = %d\n".formatted(pages));
    return true;
  }

  private static boolean isZero(Path file) throws IOException {
    // The kernel answers only the first read of such a file, and readString begins with one byte.
    return Files.readAllLines(file).equals(List.of("0"));
  }
}
