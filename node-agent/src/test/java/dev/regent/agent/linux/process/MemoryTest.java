package dev.regent.agent.linux.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryTest {
  private static final long GB = 1L << 30;

  @TempDir Path root;

  @BeforeEach
  void machineWith64Gigabytes() throws IOException {
    write("proc/meminfo", "MemTotal:       67108864 kB");
  }

  @Test
  void inVersion2TheLowestLimitOfAGroupAndItsParentsCounts() throws IOException {
    write("proc/7/cgroup", "0::/machine.slice/db.scope");
    write("sys/fs/cgroup/machine.slice/db.scope/memory.max", "max");
    assertThat(Memory.ofProcess(root, 7).totalBytes()).isEqualTo(64 * GB);

    write("sys/fs/cgroup/machine.slice/memory.max", 8 * GB);
    assertThat(Memory.ofProcess(root, 7).totalBytes()).isEqualTo(8 * GB);
    write("sys/fs/cgroup/machine.slice/db.scope/memory.high", 4 * GB);
    assertThat(Memory.ofProcess(root, 7).totalBytes()).isEqualTo(4 * GB);
  }

  @Test
  void inVersion1AContainerSeesItsOwnGroupAsTheRoot() throws IOException {
    write("proc/7/cgroup", "5:cpu,cpuacct:/docker/1f\n4:memory:/docker/1f\n0::/docker/1f");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    assertThat(Memory.ofProcess(root, 7).totalBytes()).isEqualTo(64 * GB);

    write("sys/fs/cgroup/memory/memory.limit_in_bytes", 2 * GB);
    assertThat(Memory.ofProcess(root, 7).totalBytes()).isEqualTo(2 * GB);
    assertThat(Memory.ofScope(root).totalBytes()).isEqualTo(2 * GB);
  }

  @Test
  void aScopeHasNeitherTheLimitOfTheSessionNorThatOfTheDaemon() throws IOException {
    write("sys/fs/cgroup/user.slice/memory.max", GB);
    write("sys/fs/cgroup/system.slice/regent.service/memory.max", GB);
    write("sys/fs/cgroup/memory.max", 16 * GB);
    assertThat(Memory.ofScope(root).totalBytes()).isEqualTo(16 * GB);

    write("sys/fs/cgroup/system.slice/memory.max", 12 * GB);
    assertThat(Memory.ofScope(root).totalBytes()).isEqualTo(12 * GB);
  }

  private void write(String file, Object line) throws IOException {
    Files.createDirectories(root.resolve(file).resolveSibling(""));
    Files.writeString(root.resolve(file), line + "\n");
  }
}
