package dev.regent.agent.engine.postgres.upgrade.lists;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Reads a list of file names line by line, with limits on each line and on the whole list. */
public final class LineReader {
  private static final int MAX_LINE = 1024;

  private final Path file;
  private final InputStream input;
  private final byte[] line = new byte[MAX_LINE];
  private long left;

  public LineReader(Path file, InputStream input, long maxBytes) {
    this.file = file;
    this.input = new BufferedInputStream(input);
    this.left = maxBytes;
  }

  /** Returns the next line, or an empty one at the end. */
  public String next() throws IOException {
    int length = 0;
    for (int one = input.read(); one >= 0 && one != '\n'; one = input.read()) {
      if (length == MAX_LINE || --left < 0) {
        throw new IOException(file + " has an overlong list of files");
      }
      line[length++] = (byte) one;
    }
    return new String(line, 0, length, StandardCharsets.UTF_8);
  }
}
