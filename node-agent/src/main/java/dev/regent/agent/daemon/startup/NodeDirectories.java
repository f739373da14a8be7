package dev.regent.agent.daemon.startup;

import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.linux.process.OwnAddress;
import dev.regent.agent.linux.process.TraversableDirectories;
import dev.regent.agent.linux.systemd.ServiceUnit;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.controller.journal.PrivateFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares the state, run and log directories when the daemon starts. */
public record NodeDirectories(Path state, Path run, Path log) {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDirectories.class);

  /** Matches the files that may hold secrets, including their copies and temporary files. */
  private static final String PRIVATE = "{journal.sqlite,agent.order,agent.settings,guard.log}*";

  public static NodeDirectories of(LocalSettings local) {
    return new NodeDirectories(
        Path.of(local.stateDirectory()),
        Path.of(local.runDirectory()),
        Path.of(local.logDirectory()));
  }

  /**
   * Waits until the volumes of the data, state and log directories are mounted, so that nothing is
   * created under an empty mount point. A database is skipped if its guard's socket exists, because
   * a guard has then run since the last boot, and the volume must already be mounted. The method
   * does not wait at all if no database remains, or if systemd did not start the daemon.
   */
  public void awaitVolumes(LoadResult.Loaded settings) throws Refused {
    List<Path> directories = new ArrayList<>();
    for (DatabaseSettings database : settings.cluster().databases()) {
      settings
          .local()
          .postgres(database.name())
          .filter(_ -> !Files.exists(GuardFiles.socketIn(run.resolve(database.name().name()))))
          .ifPresent(postgres -> directories.add(Path.of(postgres.dataDirectory())));
    }
    Optional<ServiceUnit> unit = ServiceUnit.of(System.getenv());
    if (unit.isPresent() && !directories.isEmpty()) {
      directories.addAll(List.of(state, log));
      try {
        unit.get().awaitMounts(directories);
      } catch (IOException e) {
        throw new Refused(String.valueOf(e.getMessage()), e);
      }
    }
  }

  /**
   * Creates what is missing, and restricts the files that an older release left readable by all
   * users.
   */
  public void prepare() throws Refused {
    try {
      TraversableDirectories.make(state);
      TraversableDirectories.makeOwn(run);
      TraversableDirectories.make(log);
    } catch (IOException e) {
      throw new Refused("cannot create a directory: " + e.getMessage(), e);
    }
    try {
      restrictTree(state);
      restrictTree(run);
    } catch (IOException e) {
      LOG.error(
          "Other users may be able to read passwords in {} or {}; run chmod 600 on the journal and"
              + " on agent.order. Regent could not do it: {}",
          state,
          run,
          e.getMessage());
    }
  }

  /** Records the address of this node's host for the command line; see {@link OwnAddress}. */
  public void recordAddress(String host) {
    try {
      new OwnAddress(run).record(host, InetAddress.getByName(host));
    } catch (IOException e) {
      LOG.warn("Cannot record the address of {} in {}: {}", host, run, e.getMessage());
    }
  }

  /**
   * Restricts the private files in a directory and in its subdirectories, of which each database
   * has one. Subdirectories that belong to other users are skipped.
   */
  private static void restrictTree(Path top) throws IOException {
    restrictFiles(top);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(top)) {
      for (Path entry : entries) {
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && isOwn(entry)) {
          restrictFiles(entry);
        }
      }
    }
  }

  private static void restrictFiles(Path directory) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PRIVATE)) {
      for (Path file : files) {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && isOwn(file)) {
          PrivateFiles.restrict(file);
        }
      }
    }
  }

  private static boolean isOwn(Path entry) throws IOException {
    return Files.getOwner(entry, LinkOption.NOFOLLOW_LINKS)
        .equals(Files.getOwner(Path.of("/proc/self")));
  }
}
