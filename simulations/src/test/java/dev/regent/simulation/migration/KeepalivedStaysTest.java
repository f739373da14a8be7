package dev.regent.simulation.migration;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A notify script promotes, and the address stays with keepalived, which then asks Regent. */
@Tag("moving")
class KeepalivedStaysTest extends PromotingKeepalived {
  @Override
  protected void start(Path directory) throws IOException {
    require("curl", "curl");
    startPair(directory, "", Keepalived.NOTIFYING);
    configure("", SOCKET_SETTING);
  }

  @Test
  @Order(21)
  void theExampleKeepsTheAddressOnThePrimary() throws IOException {
    keepalived.followRegent();
    awaitVipOn(A);
  }

  @Test
  @Order(34)
  void aCheckThatAsksPostgreSqlPreparesTheWayBack() {
    dataNodes.forEach(
        node -> keepalived.writeScript(node, Keepalived.IS_PRIMARY, keepalived.askingScript()));
    hosts.run(B, Keepalived.IS_PRIMARY);
  }

  @Test
  @Order(41)
  void thePlainPrimaryHasTheAddress() {
    awaitVipOn(B);
  }
}
