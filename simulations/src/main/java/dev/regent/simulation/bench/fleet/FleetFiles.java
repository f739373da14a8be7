package dev.regent.simulation.bench.fleet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The configuration of two data nodes and a witness with many database clusters.
 *
 * @param databases the number of database clusters
 * @param addresses the addresses of a, b and w
 */
record FleetFiles(int databases, Addresses addresses) {
  static final String PREFERRED = "a";
  static final String OTHER = "b";
  static final String WITNESS = "w";
  private static final int FIRST_PORT = 10_000;

  /** The addresses of the nodes. */
  record Addresses(String a, String b, String w) {}

  /**
   * Returns the configuration file that all nodes share. Every database cluster prefers node a as
   * its primary, so the failure of a makes them all fail over.
   */
  String cluster() {
    return """
    # Written by regent bench cost.
    regent.cluster {
      name = fleet
      nodes = [
        { name = a, role = data, host = %s }
        { name = b, role = data, host = %s }
        { name = w, role = witness, host = %s }
      ]
      databases = [
    %s  ]
    }
    """
        .formatted(
            addresses.a(),
            addresses.b(),
            addresses.w(),
            IntStream.range(0, databases)
                .mapToObj(FleetFiles::database)
                .collect(Collectors.joining()));
  }

  private static String database(int number) {
    return """
        {
          name = db%d
          voters = [ a, b, w ]
          mode = availability
          data-nodes = [ { node = a, port = %d, priority = 200 }, { node = b, port = %d } ]
        }
    """
        .formatted(number, FIRST_PORT + number, FIRST_PORT + number);
  }

  /** Returns the witness's own file. */
  static String witness(Path directory) {
    return """
    # Written by regent bench cost.
    include required("cluster.conf")
    regent {
      self = w
      node {
        state-directory = "%s/state"
        run-directory = "%s/run"
        log-directory = "%s/log"
      }
    }
    """
        .formatted(directory, directory, directory);
  }

  /** Writes both files, and returns the path of the witness's. */
  Path write(Path root) throws IOException {
    Files.writeString(root.resolve("cluster.conf"), cluster());
    Path directory = root.resolve(WITNESS);
    Files.createDirectories(directory);
    return Files.writeString(root.resolve("w.conf"), witness(directory));
  }
}
