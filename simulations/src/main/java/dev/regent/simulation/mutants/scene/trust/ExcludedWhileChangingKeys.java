package dev.regent.simulation.mutants.scene.trust;

import static dev.regent.simulation.mutants.scene.SceneKit.require;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.trust.TrustEntry;
import dev.regent.config.trust.TrustList;
import dev.regent.config.trust.TrustOverlay;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.mutants.Directed;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * K6: an operator excludes a voter, which revokes the keys with which it authenticates to the other
 * nodes. The voter is in the middle of replacing its key, so it has two, and both must be revoked.
 */
public final class ExcludedWhileChangingKeys implements Directed {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");

  @Override
  public void play() {
    ClusterSettings file =
        ForgedPoolerAddress.cluster(
            "regent.cluster.security.keys { a = %s, b = %s, w = %s }"
                .formatted(key("a"), key("b"), key("c")));
    TrustList before =
        TrustList.EMPTY.with(
            List.of(new TrustEntry.Keys(B, key("b"), Optional.of(key("d")), 1)), Instant.EPOCH);
    TrustList after = before.with(new TrustOverlay(file, before, A).exclusion(B), Instant.EPOCH);
    ClusterSettings cluster = new TrustOverlay(file, after, A).settings();
    require(after.isRevoked(key("b")) && after.isRevoked(key("d")), "both keys are revoked");
    require(cluster.databases().equals(file.databases()), "the voters stay as they are");
  }

  private static KeyDigest key(String digit) {
    return new KeyDigest(digit.repeat(64));
  }
}
