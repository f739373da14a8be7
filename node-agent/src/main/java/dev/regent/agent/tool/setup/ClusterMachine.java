package dev.regent.agent.tool.setup;

import dev.regent.config.settings.NodeRole;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;

/**
 * A machine's description of itself, which it sends to the machine that sets up the cluster.
 *
 * @param name the name of its node
 * @param host the address at which the other nodes reach it
 * @param device the network device that has this address, or empty if none lists it, as can happen
 *     with a loopback address
 * @param postgres the major version of its PostgreSQL, or 0 on a witness
 */
record ClusterMachine(
    NodeRole role,
    NodeId name,
    String host,
    String device,
    int postgres,
    KeyDigest key,
    Optional<Zone> zone) {

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(role.name());
    out.writeUTF(name.name());
    out.writeUTF(host);
    out.writeUTF(device);
    out.writeInt(postgres);
    out.writeUTF(key.hex());
    if (zone.isPresent()) {
      out.writeUTF(zone.get().name());
    }
  }

  /**
   * Reads a description.
   *
   * @throws RuntimeException if a field is invalid
   */
  static ClusterMachine read(DataInputStream in, boolean hasZone) throws IOException {
    return new ClusterMachine(
        NodeRole.valueOf(in.readUTF()),
        new NodeId(in.readUTF()),
        in.readUTF(),
        in.readUTF(),
        in.readInt(),
        new KeyDigest(in.readUTF()),
        hasZone ? Optional.of(new Zone(in.readUTF())) : Optional.empty());
  }
}
