package dev.regent.agent.daemon.security;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.FileWatch;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.service.Service;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.HoconFile;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys and tokens of a secured cluster as the configuration file lists them now, so that access
 * can be granted and revoked without a restart. All other settings are read only at start-up.
 * Thread-safe; {@link #get} reads no file.
 *
 * <p><b>Failure modes.</b> While the file is invalid or has no security section, the last valid
 * version stays in force.
 */
public final class CredentialReloader implements Supplier<ClusterSettings> {

  private static final Logger LOG = LoggerFactory.getLogger(CredentialReloader.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Path file;
  private final FileWatch changes =
      new FileWatch(new PostgresFiles(() -> Account.SELF), InstantSource.system());
  private volatile ClusterSettings known;
  private Optional<HoconFile.Content> loaded = Optional.empty();
  private String complaint = "";

  /** Starts with the settings {@code started}, which were read from {@code file}. */
  public CredentialReloader(Path file, ClusterSettings started) {
    this.file = file;
    this.known = started;
  }

  @Override
  public ClusterSettings get() {
    return known;
  }

  /**
   * Returns the service that rereads the file every few seconds, and passes any problem to {@code
   * found}.
   */
  public Service watch(Consumer<Optional<String>> found) {
    return tasks ->
        tasks.every(
            "credentials",
            INTERVAL,
            () -> {
              look();
              found.accept(
                  Optional.of(complaint)
                      .filter(why -> !why.isEmpty())
                      .map("the previous keys and tokens remain in force: "::concat));
            });
  }

  /** Reads the file now, unless it is certain that nothing has changed. */
  void look() {
    if (loaded.orElse(null) instanceof HoconFile.Content.Parsed parsed
        && !parsed.sources().isEmpty()
        && !changes.mayHaveChanged(parsed.sources().toArray(Path[]::new))
        && complaint.isEmpty()) {
      return;
    }
    Optional<HoconFile.Content> content = Optional.of(HoconFile.read(file));
    if (complaint.isEmpty() && content.equals(loaded)) {
      return;
    }
    loaded = content;
    switch (ConfigLoader.loadWithoutTrustList(file)) {
      case LoadResult.Invalid invalid -> complain(invalid.message());
      case LoadResult.Loaded(var cluster, var _, var _, var _) -> {
        if (cluster.security().isPresent()) {
          known = cluster;
          complaint = "";
        } else {
          complain(
              "regent.cluster.security was removed, which takes effect only after a"
                  + " restart of all daemons");
        }
      }
    }
  }

  private void complain(String why) {
    if (!why.equals(complaint)) {
      complaint = why;
      LOG.warn(
          "The configuration file cannot be used, so the previous keys and tokens"
              + " remain in force: {}",
          why);
    }
  }
}
