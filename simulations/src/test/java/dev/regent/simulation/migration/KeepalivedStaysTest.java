package dev.regent.simulation.migration;

import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A notify script promotes, and the address stays with keepalived, which then asks Regent. */
@Tag("moving")
class KeepalivedStaysTest extends PromotingKeepalived {
  private static final String CHECK = "/etc/keepalived/is-primary";

  @Override
  protected void start(Path directory) throws IOException {
    require("curl", "curl");
    startPair(directory, "", Keepalived.NOTIFYING);
    configure("", SOCKET_SETTING);
  }

  @Test
  @Order(21)
  void theExampleKeepsTheAddressOnThePrimary() throws IOException {
    for (NodeId node : dataNodes) {
      keepalived.writeScript(node, CHECK, example("keepalived/is-primary"));
      keepalived.write(
          node,
          example("keepalived/keepalived.conf").replace(hosts.address(A), hosts.address(node)));
      keepalived.reload(node);
    }
    awaitVipOn(A);
  }

  @Test
  @Order(34)
  void aCheckThatAsksPostgreSqlPreparesTheWayBack() {
    dataNodes.forEach(node -> keepalived.writeScript(node, CHECK, keepalived.askingScript()));
    hosts.run(B, CHECK);
  }

  @Test
  @Order(41)
  void thePlainPrimaryHasTheAddress() {
    awaitVipOn(B);
  }
}
