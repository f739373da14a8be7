package dev.regent.agent.tool.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.tool.setup.fitness.Requirements;
import dev.regent.config.trust.TrustList;
import dev.regent.controller.http.security.NodeJson;
import dev.regent.protocol.NodeId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;

/**
 * What a running cluster tells an invited machine before it sends the configuration and secrets
 * ({@link Offer}).
 *
 * @param name the machine's name in the cluster. A machine that replaces a node gets that node's
 *     name.
 * @param trustList the text of the {@link TrustList} as it will be once the machine has been
 *     admitted
 * @param requirements what the machine needs in order to run the database cluster; empty for a
 *     witness
 */
record Terms(NodeId name, String trustList, Optional<Requirements> requirements) {
  private static final int MAX_BYTES = 4 * TrustList.MAX_CHARACTERS;

  void write(DataOutputStream out) throws IOException {
    byte[] json = NodeJson.write(this).getBytes(UTF_8);
    out.writeInt(json.length);
    out.write(json);
  }

  static Terms read(DataInputStream in) throws IOException {
    return NodeJson.read(
        new String(in.readNBytes(Math.clamp(in.readInt(), 0, MAX_BYTES)), UTF_8), Terms.class);
  }
}
