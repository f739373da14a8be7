package dev.regent.controller.http;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.NodeSettings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of a secured cluster of two data nodes and a witness. */
final class SecuredSettings {
  private SecuredSettings() {}

  static ClusterSettings with(ClusterSecurity security) {
    return new ClusterSettings(
        "test",
        Stream.of(Samples.A, Samples.B, Samples.W).map(SecuredSettings::node).toList(),
        Profile.DEFAULT.lease(),
        Profile.DEFAULT.election(),
        List.of(database()),
        Optional.of(security));
  }

  private static DatabaseSettings database() {
    return new DatabaseSettings(
        Samples.ORDERS,
        List.of(Samples.A, Samples.B, Samples.W),
        ProtectionMode.AVAILABILITY,
        1,
        0,
        Stream.of(Samples.A, Samples.B)
            .map(node -> new DataNodeSettings(node, new Endpoint(node.name(), 5432), 100))
            .toList(),
        Optional.empty(),
        Profile.DEFAULT.roles(),
        Optional.empty(),
        Optional.empty(),
        false);
  }

  private static NodeSettings node(NodeId node) {
    NodeRole role = node.equals(Samples.W) ? NodeRole.WITNESS : NodeRole.DATA;
    return new NodeSettings(node, role, node.name(), 7400, 7480, 7481, Optional.empty());
  }
}
