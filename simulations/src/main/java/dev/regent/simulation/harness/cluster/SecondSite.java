package dev.regent.simulation.harness.cluster;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.RedundancyWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Sets up two clusters as two sites, following the steps in docs/second-site.md. */
public final class SecondSite {
  private SecondSite() {}

  /**
   * Adds the second site to the first one's configuration and starts the second, which then copies
   * the data.
   *
   * @param first the running site that serves clients
   * @param limit the time allowed for each restart of a daemon
   */
  public static void start(LocalCluster first, LocalCluster second, Duration limit)
      throws IOException {
    DaemonCommand daemon =
        DaemonCommand.own(ClassArchive.beside(DaemonCommand.ownFlags()).map(ClassArchive::use));
    introduce(first, 1, second);
    for (NodeId node : first.nodes()) {
      first.restart(node, daemon);
      RedundancyWatch.awaitCalm(first, limit);
    }
    new ClusterFiles(second.plan()).write();
    introduce(second, 2, first);
    try (Stream<Path> secrets = Files.list(first.plan().secrets())) {
      for (Path secret : secrets.toList()) {
        Files.write(
            second.plan().secrets().resolve(secret.getFileName()), Files.readAllBytes(secret));
      }
    }
    second.startNodes(_ -> daemon);
  }

  private static void introduce(LocalCluster cluster, int number, LocalCluster other)
      throws IOException {
    List<String> nodes =
        other.servers().stream()
            .map(one ->
                "{ node = %s, host = %s, port = %d }"
                    .formatted(one.node(), one.endpoint().host(), one.endpoint().port()))
            .toList();
    String site = "site { number = %d, other-nodes = %s }".formatted(number, nodes);
    Path file = cluster.plan().root().resolve(ClusterFiles.CLUSTER);
    Files.writeString(file, Files.readString(file).replace("voters =", site + "\n      voters ="));
  }
}
