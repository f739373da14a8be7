package dev.regent.agent.setup;

import dev.regent.config.settings.NodeRole;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * A machine as it describes itself to the one that sets the cell up.
 *
 * @param name of its node
 * @param host its address, by which the others reach it
 * @param device the network device that has this address; empty when none says so, as for loopback
 * @param postgres the major version of its PostgreSQL; 0 on a witness
 */
record ClusterMachine(
    NodeRole role, NodeId name, String host, String device, int postgres, KeyDigest key) {

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(role.name());
    out.writeUTF(name.name());
    out.writeUTF(host);
    out.writeUTF(device);
    out.writeInt(postgres);
    out.writeUTF(key.hex());
  }

  /**
   * Reads one.
   *
   * @throws RuntimeException when these are not its fields
   */
  static ClusterMachine read(DataInputStream in) throws IOException {
    return new ClusterMachine(
        NodeRole.valueOf(in.readUTF()),
        new NodeId(in.readUTF()),
        in.readUTF(),
        in.readUTF(),
        in.readInt(),
        new KeyDigest(in.readUTF()));
  }
}
