package dev.regent.agent.service.pooler.budget;

import static dev.regent.protocol.pooler.PoolerPort.READ;
import static dev.regent.protocol.pooler.PoolerPort.SESSION;
import static dev.regent.protocol.pooler.PoolerPort.TRANSACTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.service.pooler.budget.PoolLimits.Pressure;
import dev.regent.protocol.pooler.PoolerPort;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PoolLimitsTest {
  @Test
  void onePoolKeepsItsSizeWhateverTheOtherPortsUse() {
    Share share = Share.ofOnePool(13);
    List<Pool> pools =
        List.of(pool(13, 500), new Pool("postgres", "lookup", true, 90, 90, 0, 1, 0));
    assertThat(List.of(TRANSACTION, SESSION, READ))
        .map(port -> PoolLimits.of(port, pools, share.allowance(port, _ -> 14), 13).pressure())
        .containsOnly(Pressure.NONE);
  }

  @Test
  void aPortBorrowsOnlyWhatTheOthersLeave() {
    Share share = new Share(12, 40);
    List<PoolerPort> ports = List.of(TRANSACTION, SESSION, READ);
    assertThat(ports).map(port -> share.allowance(port, _ -> 1)).containsExactly(38, 20, 38);
    assertThat(ports).map(port -> share.allowance(port, _ -> 99)).containsExactly(10, 20, 10);
  }

  @Test
  void busyPoolsShareWhatTheQuietOnesLeave() {
    List<Pool> pools = List.of(pool(2, 0), pool(0, 0), pool(0, 50), pool(0, 50));
    assertThat(PoolLimits.of(TRANSACTION, pools, 20, 13))
        .isEqualTo(new PoolLimits(20, 20, 9, 9, Pressure.CLOSE_IDLE));
  }

  @Test
  void transactionsGiveConnectionsBackButSessionsCannot() {
    List<Pool> pools = List.of(pool(13, 50), pool(7, 50));
    assertThat(PoolLimits.of(TRANSACTION, pools, 20, 13))
        .isEqualTo(new PoolLimits(20, 20, 10, 10, Pressure.CLOSE_BUSY));
    assertThat(PoolLimits.of(SESSION, pools, 20, 13).poolSize()).isEqualTo(7);
  }

  @Test
  void idleClientsOfManyDatabasesHoldNoConnections() {
    assertThat(PoolLimits.of(TRANSACTION, Collections.nCopies(200, pool(0, 0)), 20, 13).settings())
        .containsEntry("min_pool_size", "0");
  }

  @Test
  void aBurstInOneDatabaseGetsOnlyWhatTheOtherDatabasesLeave() {
    List<Pool> pools =
        IntStream.range(0, 9)
            .mapToObj(i -> new Pool("t" + i, "app", false, 0, 0, 0, 2, 0))
            .toList();

    assertThat(PoolLimits.of(TRANSACTION, pools, 20, 13).settings())
        .containsEntry("max_db_connections", "4")
        .containsEntry("max_user_connections", "20");
  }

  @Test
  void connectionsThatClientsHaveLeftBehindAreNotGrantedAgainToANewTenant() {
    assertThat(limitsOfAFullPort(0).settings())
        .containsEntry("max_db_connections", "2")
        .containsEntry("max_user_connections", "2");
    assertThat(limitsOfAFullPort(1).settings())
        .containsEntry("max_db_connections", "14")
        .containsEntry("max_user_connections", "14");
  }

  private static PoolLimits limitsOfAFullPort(int clientsPerTenant) {
    List<Pool> pools =
        IntStream.range(0, 8)
            .mapToObj(
                i -> new Pool("t" + i, "t" + i, false, clientsPerTenant, 0, 0, i == 0 ? 13 : 1, 0))
            .toList();
    return PoolLimits.of(TRANSACTION, pools, 20, 13);
  }

  @Test
  void quietPoolsCannotAllTakeTheSameFreeConnections() {
    List<Pool> pools = List.of(pool(11, 0), pool(1, 0), pool(1, 0), pool(0, 0));

    assertThat(PoolLimits.of(TRANSACTION, pools, 20, 13).settings())
        .containsEntry("default_pool_size", "3")
        .containsEntry("reserve_pool_size", "10");
  }

  private static Pool pool(int servers, int waiting) {
    return new Pool("shop", "app", false, servers + waiting + 1, waiting, 0, servers, 0);
  }
}
