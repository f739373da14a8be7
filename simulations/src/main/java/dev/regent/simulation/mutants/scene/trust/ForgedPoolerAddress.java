package dev.regent.simulation.mutants.scene.trust;

import static dev.regent.simulation.mutants.scene.SceneKit.require;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.trust.ClientNames;
import dev.regent.config.trust.TrustList;
import dev.regent.protocol.DatabaseName;
import dev.regent.simulation.mutants.Directed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * E5: a compromised witness is the leader, and sets the pooler's address to another node's host or
 * to a DNS name. Neither may get into a certificate.
 */
public final class ForgedPoolerAddress implements Directed {
  private static final String FILE =
      """
      regent.self = w
      regent.cluster {
        name = shop
        nodes = [
          { name = a, role = data, host = 10.0.0.1 }
          { name = b, role = data, host = 10.0.0.2 }
          { name = w, role = witness, host = 10.0.0.3 }
        ]
        databases = [{ name = orders, voters = [a, b, w], data-nodes = [{node = a}, {node = b}] }]
      }
      """;

  @Override
  public void play() {
    ClientNames names = new ClientNames(cluster(), TrustList.EMPTY, new DatabaseName("orders"));
    require(
        names.forCertificates(Optional.of("10.0.0.101")).equals(List.of("10.0.0.101")),
        "the certificates have the pooler's address");
    require(
        names.forCertificates(Optional.of("10.0.0.2")).isEmpty(),
        "no certificate has the host of another node");
    require(
        names.forCertificates(Optional.of("bank.example.com")).isEmpty(),
        "the ledger puts no DNS name into a certificate");
  }

  static ClusterSettings cluster() {
    return cluster("");
  }

  /** Returns the settings of three nodes, with these additional lines. */
  static ClusterSettings cluster(String more) {
    try {
      Path file = Files.writeString(Files.createTempFile("regent-scene", ".conf"), FILE + more);
      LoadResult result = ConfigLoader.loadWithoutTrustList(file);
      Files.delete(file);
      return ((LoadResult.Loaded) result).cluster();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
