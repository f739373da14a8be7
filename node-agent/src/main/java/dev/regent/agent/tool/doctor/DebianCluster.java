package dev.regent.agent.tool.doctor;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.PathControl;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A PostgreSQL cluster of Debian's or Ubuntu's packages, which have one configuration directory for
 * each version and cluster name.
 *
 * @param configuration its directory, such as {@code /etc/postgresql/17/main}
 * @param systemctl the program that stops and starts it
 */
public record DebianCluster(Path configuration, String systemctl) implements DistributionCluster {
  private static final String UNIT =
      "etc/systemd/system/multi-user.target.wants/postgresql.service";
  private static final String STARTS = "auto";
  private static final String BY_HAND = "manual";

  /**
   * Returns the clusters that start on this port at boot.
   *
   * @param root the root of the file system, which is {@code /} except in tests
   */
  static List<DebianCluster> startedOn(int port, Path root) {
    // Disabling postgresql.service, which starts all clusters, removes this link.
    if (!Files.exists(root.resolve(UNIT), LinkOption.NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(root.resolve("etc/postgresql"), 2)) {
      return files
          .filter(file -> Files.exists(file.resolve("postgresql.conf")))
          .sorted()
          .map(configuration -> new DebianCluster(configuration, "systemctl"))
          .filter(cluster -> cluster.startsOn(port))
          .toList();
    } catch (IOException none) {
      return List.of();
    }
  }

  private boolean startsOn(int port) {
    return read(configuration.resolve("postgresql.conf"))
            .lines()
            .map(line -> line.replaceFirst("#.*", "").strip())
            .anyMatch(line -> line.matches("port\\s*=?\\s*'?" + port + "'?"))
        && read(configuration.resolve("start.conf"))
            .lines()
            .map(String::strip)
            .anyMatch(STARTS::equals);
  }

  /**
   * Returns access to a configuration directory as its owner, which is usually the user postgres.
   */
  static PostgresFiles filesOfOwner(Path configuration) {
    return new PostgresFiles(() -> {
      Optional<Integer> owner = PathControl.of(configuration).firstOwner();
      return owner.isPresent() ? Account.named(owner.get().toString()) : Account.SELF;
    });
  }

  private String read(Path file) {
    try {
      return filesOfOwner(configuration).read(file).orElse("");
    } catch (IOException unreadable) {
      return "";
    }
  }

  @Override
  public String service() {
    return "postgresql";
  }

  @Override
  public void switchOff() throws IOException {
    change(STARTS, BY_HAND, "stop");
  }

  @Override
  public void switchOn() throws IOException {
    change(BY_HAND, STARTS, "start");
  }

  private void change(String before, String after, String verb) throws IOException {
    Path start = configuration.resolve("start.conf");
    List<String> lines = read(start).lines().toList();
    List<String> changed =
        lines.stream().map(line -> line.strip().equals(before) ? after : line).toList();
    if (changed.equals(lines)) {
      return;
    }
    filesOfOwner(configuration).edit(start, String.join("\n", changed) + "\n");
    String name =
        "%s-%s"
            .formatted(configuration.resolveSibling("").getFileName(), configuration.getFileName());
    Commands.run(List.of(systemctl, "daemon-reload"));
    Commands.run(List.of(systemctl, verb, "postgresql@" + name));
  }
}
