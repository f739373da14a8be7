package dev.regent.simulation.migration;

import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A notify script promotes, and the example hook moves the address from then on. */
@Tag("moving")
class KeepalivedToHookTest extends PromotingKeepalived {
  private static final String HOOK = DISK + "/move-address";

  @Override
  protected void start(Path directory) throws IOException {
    startPair(directory, "", Keepalived.NOTIFYING);
    configure("", SOCKET_SETTING);
    for (NodeId node : dataNodes) {
      keepalived.writeScript(node, HOOK, example("moving/move-address"));
      hosts.run(node, "cat >>node.conf", "regent.node.on-role-change = " + HOOK + "\n");
    }
  }

  @Test
  @Order(14)
  void theAddressStaysWithoutKeepalived() {
    keepalived.kill();
  }
}
