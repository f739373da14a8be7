package dev.regent.agent.daemon;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.CellSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who belongs to a secured cell and who may command it, as the configuration's file says now:
 * nobody restarts daemons to let somebody in, or to keep somebody out. Everything else in it counts
 * from the start on. Thread-safe; {@link #get} reads no file.
 *
 * <p><b>Failure modes.</b> While the file cannot be used, or secures no cell, what it said before
 * counts.
 */
final class LiveCell implements Supplier<CellSettings> {
  static final String WARNING = "configuration";

  private static final Logger LOG = LoggerFactory.getLogger(LiveCell.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Path file;
  private volatile CellSettings known;
  private String complaint = "";

  /**
   * As {@code started} has it.
   *
   * @param file where that was read
   */
  LiveCell(Path file, CellSettings started) {
    this.file = file;
    this.known = started;
  }

  @Override
  public CellSettings get() {
    return known;
  }

  /** Looks every few seconds, until interrupted; {@code found} takes what is to be mended. */
  Thread watch(Consumer<Optional<String>> found) {
    return Thread.ofPlatform()
        .daemon()
        .name("live-cell")
        .start(() -> {
          try {
            while (true) {
              Thread.sleep(INTERVAL);
              look();
              found.accept(
                  Optional.of(complaint)
                      .filter(why -> !why.isEmpty())
                      .map("keys and tokens from before still count: "::concat));
            }
          } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** Reads the file now. */
  void look() {
    switch (ConfigLoader.load(file)) {
      case LoadResult.Invalid invalid -> complain(invalid.message());
      case LoadResult.Loaded(var cell, var _, var _) -> {
        if (cell.security().isPresent()) {
          known = cell;
          complaint = "";
        } else {
          complain("it has no regent.cell.security any more, which takes a restart of all daemons");
        }
      }
    }
  }

  private void complain(String why) {
    if (!why.equals(complaint)) {
      complaint = why;
      LOG.warn("keys and tokens from before count, since the configuration is of no use: {}", why);
    }
  }
}
