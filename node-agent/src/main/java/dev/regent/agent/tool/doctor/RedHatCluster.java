package dev.regent.agent.tool.doctor;

import dev.regent.agent.daemon.startup.InstalledServers;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A server of the Red Hat family, where the service {@code postgresql} or {@code postgresql-N}
 * names its data directory in PGDATA.
 *
 * @param link the link by which the service is enabled
 */
record RedHatCluster(Path configuration, Path link) implements DistributionCluster {
  private static final int DEFAULT_PORT = 5432;
  private static final Pattern PGDATA =
      Pattern.compile("(?m)^Environment=.*?\\bPGDATA=/([^\\s\"]+)");
  private static final Pattern PORT = Pattern.compile("(?m)^\\s*port\\s*=?\\s*'?(\\d{1,5})");

  static List<RedHatCluster> startedOn(int port, Path root) {
    return InstalledServers.children(
            root.resolve("etc/systemd/system/multi-user.target.wants"), ".*")
        .filter(link -> link.getFileName().toString().matches("postgresql(-\\d+)?\\.service"))
        .flatMap(link -> of(link, root).stream())
        .filter(cluster -> cluster.port().equals(Optional.of(port)))
        .toList();
  }

  /**
   * Finds PGDATA in a service's unit files. An administrator's copy of the unit overrides the
   * package's, and drop-ins override both.
   */
  private static Optional<RedHatCluster> of(Path link, Path root) {
    Path own = root.resolve("etc/systemd/system").resolve(link.getFileName());
    Path packaged = root.resolve("usr/lib/systemd/system").resolve(link.getFileName());
    return Stream.concat(
            Stream.of(packaged, own), InstalledServers.children(Path.of(own + ".d"), ".*\\.conf"))
        .flatMap(unit -> last(PGDATA, read(unit)).stream())
        .reduce((_, later) -> later)
        .map(data -> new RedHatCluster(root.resolve(data), link));
  }

  /**
   * Returns the server's port, or nothing if its data directory was never initialized, in which
   * case the service starts no server.
   */
  private Optional<Integer> port() {
    PostgresFiles files = DebianCluster.filesOfOwner(configuration);
    try {
      String changed = files.read(configuration.resolve("postgresql.auto.conf")).orElse("");
      return files
          .read(configuration.resolve("postgresql.conf"))
          .map(
              text -> last(PORT, text + "\n" + changed).map(Integer::valueOf).orElse(DEFAULT_PORT));
    } catch (IOException unreadable) {
      return Optional.of(DEFAULT_PORT);
    }
  }

  @Override
  public String service() {
    return link.getFileName().toString().replace(".service", "");
  }

  @Override
  public void switchOff() throws IOException {
    Commands.run(List.of("systemctl", "disable", "--now", service()));
  }

  @Override
  public void switchOn() throws IOException {
    if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
      Commands.run(List.of("systemctl", "enable", "--now", service()));
    }
  }

  private static Optional<String> last(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).reduce((_, later) -> later);
  }

  private static String read(Path unit) {
    try {
      return Files.readString(unit);
    } catch (IOException missing) {
      return "";
    }
  }
}
