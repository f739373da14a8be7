package dev.regent.agent.engine.postgres.upgrade.lists;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Groups values by key in a file, because the names of a database's files do not fit into the
 * daemon's heap. Keys and values are ASCII without line breaks, and a key contains no space.
 */
public final class DiskMultimap {
  private static final Duration SORT_LIMIT = Duration.ofHours(1);
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int BATCH_VALUES = 2000;

  /**
   * The limit on the values of one key. It leaves room for the largest possible table, which has
   * 32,768 segments.
   */
  private static final int MAX_VALUES_OF_A_KEY = 50_000;

  private final ServerContext server;
  private final Path file;
  private final StringBuilder buffer = new StringBuilder();
  private long bytes;
  private boolean isSorted = true;

  /** Receives some of the keys, each with all of its values in ascending order. */
  public interface Batches {
    void accept(Map<String, List<String>> batch) throws IOException;
  }

  /** Creates an empty multimap, in place of any earlier one in this file. */
  public DiskMultimap(ServerContext server, Path file) throws IOException {
    this.server = server;
    this.file = file;
    server.files().deleteUnsynced(file);
    server.files().createIfMissing(file);
  }

  public void put(String key, String value) throws IOException {
    isSorted = false;
    buffer.append(key).append(' ').append(value).append('\n');
    if (buffer.length() >= BUFFER_BYTES) {
      flush();
    }
  }

  private void flush() throws IOException {
    try (OutputStream output =
        Channels.newOutputStream(server.files().open(file, StandardOpenOption.APPEND))) {
      output.write(buffer.toString().getBytes(StandardCharsets.UTF_8));
    }
    bytes += buffer.length();
    buffer.setLength(0);
  }

  public void forEach(Batches consumer) throws JobFailed, IOException {
    sort();
    try (InputStream input = Channels.newInputStream(server.files().open(file))) {
      LineReader lines = new LineReader(file, input, bytes);
      Map<String, List<String>> batch = new LinkedHashMap<>();
      int values = 0;
      String previous = "";
      for (long left = bytes; left > 0; left -= previous.length() + 1) {
        String line = lines.next();
        String[] pair = line.split(" ", 2);
        if (pair.length < 2 || line.compareTo(previous) < 0 || values > MAX_VALUES_OF_A_KEY) {
          throw new IOException(file + " is damaged; check its volume, and try again");
        }
        if (values >= BATCH_VALUES && !batch.containsKey(pair[0])) {
          consumer.accept(batch);
          batch = new LinkedHashMap<>();
          values = 0;
        }
        batch.computeIfAbsent(pair[0], _ -> new ArrayList<>()).add(pair[1]);
        values++;
        previous = line;
      }
      consumer.accept(batch);
    }
  }

  private void sort() throws JobFailed, IOException {
    if (!isSorted) {
      flush();
      List<String> command =
          List.of(
              "sort",
              "--buffer-size=32M",
              "--temporary-directory=" + file.getParent(),
              "--output=" + file,
              file.toString());
      server.helpers().runBeside(Tool.other("sort"), command, "", SORT_LIMIT);
      isSorted = true;
    }
  }
}
