package dev.regent.agent.tool.doctor;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A PostgreSQL server that the distribution's own service starts at boot. */
public sealed interface DistributionCluster permits DebianCluster, RedHatCluster {
  /**
   * Returns the servers that start on this port at boot. {@code root} is the root of the machine's
   * file system.
   */
  static List<DistributionCluster> startedOn(int port, Path root) {
    return Stream.<DistributionCluster>concat(
            DebianCluster.startedOn(port, root).stream(),
            RedHatCluster.startedOn(port, root).stream())
        .toList();
  }

  /** Returns the directory that has its postgresql.conf. */
  Path configuration();

  /** Returns the systemd service that starts it. */
  String service();

  /**
   * Stops the server, and keeps it from starting at boot. Its data is kept, and the machine's other
   * PostgreSQL servers keep running.
   */
  void switchOff() throws IOException;

  /** Undoes {@link #switchOff}. A server that was not switched off stays as it is. */
  void switchOn() throws IOException;
}
