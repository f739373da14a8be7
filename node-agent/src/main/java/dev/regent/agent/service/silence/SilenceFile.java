package dev.regent.agent.service.silence;

import dev.regent.config.load.TextFile;
import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import dev.regent.protocol.report.SilenceSummary.Silence;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link SilenceLog} in a text file across restarts. That log lists this node's silences,
 * which are the times in which it was the primary but did not renew its lease, or its PostgreSQL
 * did not answer. The file is replaced atomically and never forced to disk, because it holds only
 * statistics.
 */
public final class SilenceFile {

  /** How often {@link #save} should be called, on a thread of its own. */
  public static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(SilenceFile.class);
  private static final int MOST_BYTES = 64 * 1024;

  /**
   * The log also counts this node's time as the primary. If only that time has changed, the file is
   * written once this much of it is unsaved.
   */
  private static final Duration UNSAVED = Duration.ofMinutes(10);

  private static final Pattern DAY = Pattern.compile("primary day=(\\d{1,7}) ms=(\\d{1,12})");
  private static final Pattern SILENCE =
      Pattern.compile("silence at=(\\d{1,15}) ms=(\\d{1,12}) postgres=(\\w+) cut-short=(\\w+)");

  private final Path file;
  private final SilenceLog log;
  private Optional<SilenceLog.Content> saved = Optional.empty();

  /** Reads nothing yet, so that the daemon's start does not wait for this file. */
  public SilenceFile(Path directory, SilenceLog log) {
    this.file = directory.resolve("silences");
    this.log = log;
  }

  /** Adds the file's content to the log the first time, and writes the log when it has changed. */
  public synchronized void save() {
    if (saved.isEmpty()) {
      saved = Optional.of(read());
      log.add(saved.get());
    }
    SilenceLog.Content now = log.content();
    if (!now.silences().equals(saved.get().silences())
        || Math.abs(served(now) - served(saved.get())) >= UNSAVED.toMillis()) {
      saved = Optional.of(now);
      write(now);
    }
  }

  private static long served(SilenceLog.Content content) {
    return content.millisByDay().values().stream().mapToLong(Long::longValue).sum();
  }

  private SilenceLog.Content read() {
    List<Silence> silences = new ArrayList<>();
    Map<Long, Long> days = new HashMap<>();
    try (InputStream in =
        Files.exists(file) ? Files.newInputStream(file) : InputStream.nullInputStream()) {
      String text = new String(in.readNBytes(MOST_BYTES), StandardCharsets.US_ASCII);
      DAY.matcher(text)
          .results()
          .forEach(day -> days.put(Long.parseLong(day.group(1)), Long.parseLong(day.group(2))));
      SILENCE.matcher(text).results().map(SilenceFile::silence).forEach(silences::add);
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be read, so earlier silences are forgotten: {}", file, TextFile.reason(e));
    }
    return new SilenceLog.Content(silences, days);
  }

  private static Silence silence(MatchResult line) {
    return new Silence(
        Instant.ofEpochMilli(Long.parseLong(line.group(1))),
        Long.parseLong(line.group(2)),
        Boolean.parseBoolean(line.group(3)),
        Boolean.parseBoolean(line.group(4)));
  }

  private void write(SilenceLog.Content content) {
    List<String> lines = new ArrayList<>();
    new TreeMap<>(content.millisByDay())
        .forEach((day, millis) -> lines.add("primary day=" + day + " ms=" + millis));
    for (Silence one : content.silences()) {
      lines.add(
          "silence at=%s ms=%s postgres=%s cut-short=%s"
              .formatted(
                  one.endedAt().toEpochMilli(), one.millis(), one.postgres(), one.cutShort()));
    }
    String text = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    try {
      AtomicFile.secret(file).write(text, Durability.UNSYNCED);
    } catch (IOException e) {
      LOG.warn("The recent silences could not be saved in {}: {}", file, TextFile.reason(e));
    }
  }
}
