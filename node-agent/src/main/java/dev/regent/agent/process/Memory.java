package dev.regent.agent.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** This machine's memory, in bytes; 0 where the kernel does not tell. */
public record Memory(long totalBytes, long hugePageBytes) {
  /** As it is now. */
  public static Memory read() throws IOException {
    String text = Files.readString(Path.of("/proc/meminfo"));
    return new Memory(bytes(text, "MemTotal"), bytes(text, "Hugetlb"));
  }

  private static long bytes(String text, String name) {
    Matcher line = Pattern.compile(name + ": +(\\d+) kB").matcher(text);
    return line.find() ? Long.parseLong(line.group(1)) << 10 : 0;
  }
}
