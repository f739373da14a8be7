package dev.regent.simulation.migration;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Migrates a pair whose keepalived only asks who the primary is, so nothing has to change. */
@Tag("moving")
class KeepalivedAsksTest extends OnlineMigration {
  @Override
  protected void start(Path directory) throws IOException {
    require("keepalived", "keepalived");
    boot(directory, A, B);
    startPlainReplication();
    new Keepalived(this).startAsking();
    startClients(cluster.vip());
    configure("", SOCKET_SETTING);
  }

  @Test
  @Order(33)
  void theAddressFollowsThePrimary() {
    awaitVipOn(B);
  }
}
