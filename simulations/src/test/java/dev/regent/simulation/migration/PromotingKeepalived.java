package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Follows docs/moving/keepalived.md for a pair whose keepalived promotes the holder of the VIP. */
abstract class PromotingKeepalived extends OnlineMigration {
  final Keepalived keepalived = new Keepalived(this);

  /** Starts the pair. The arguments are the parts of keepalived's file that call the script. */
  final void startPair(Path directory, String sections, String instance) throws IOException {
    require("keepalived", "keepalived");
    boot(directory, A, B);
    startPlainReplication();
    keepalived.startPromoting(sections, instance);
    startClients(cluster.vip());
  }

  @Test
  @Order(1)
  void adoptNamesTheScriptAndChangesNothing() {
    assertRefused(hosts.attempt(A, "regent adopt"), "check_pg.sh, which promotes");
    assertThat(hosts.run(A, "ls -A data")).contains("PG_VERSION").doesNotContain("regent");
  }

  @Test
  @Order(2)
  void theAddressStaysWhenTheScriptIsTakenOut() {
    keepalived.stopPromoting();
    assertThat(hasVip(A)).isTrue();
  }

  @Test
  @Order(33)
  void theAddressFollowsThePrimary() {
    awaitVipOn(B);
  }
}
