package dev.regent.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.site.SiteReport;
import dev.regent.protocol.site.SiteState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Explores every order of moves and of late, repeated or lost reports, up to a bound. */
@DisplayName("X1: one site is active, unless an operator forces the other")
class X1SitesTest {
  private static final int EPOCHS = 6;
  private static final SystemId SYSTEM = new SystemId("7300000000000000001");

  /** {@code told} holds every report that either site has ever committed. */
  private record World(List<SiteState> sites, Set<SiteReport> told) {
    World with(SiteState next) {
      Set<SiteReport> more = new HashSet<>(told);
      more.add(next.report(SYSTEM, Optional.empty()));
      more.add(report(next));
      List<SiteState> both =
          sites.stream().map(one -> one.number() == next.number() ? next : one).toList();
      return new World(both, more);
    }

    long active() {
      return sites.stream().filter(SiteState::isActive).count();
    }

    World afterAnExchange() {
      return with(sites.getFirst().hearing(report(sites.getLast())))
          .with(sites.getLast().hearing(report(sites.getFirst())));
    }
  }

  @Test
  @DisplayName("X2: planned moves always finish, and never make two sites active")
  void plannedMovesNeverMakeTwoSitesActive() {
    assertThat(explore(false))
        .hasSizeGreaterThan(EPOCHS)
        .allMatch(world -> world.active() <= 1)
        .allMatch(world -> world.afterAnExchange().active() == 1);
  }

  @Test
  @DisplayName("X3: after forced moves, one exchange leaves exactly one site active")
  void afterForcedMovesOneExchangeLeavesOneSiteActive() {
    Set<World> worlds = explore(true);

    assertThat(worlds.stream().filter(world -> world.active() == 2).count()).isPositive();
    assertThat(worlds.stream().filter(world -> world.afterAnExchange().active() != 1).findAny())
        .isEmpty();
  }

  @Test
  @DisplayName("X3: a deposed site follows the primary that informs it")
  void aDeposedSiteFollowsTheNewPrimary() {
    SiteReport forced = report(SiteState.first(2, true).forced());
    assertThat(SiteState.first(1, false).hearing(forced).upstream())
        .isPresent()
        .isEqualTo(forced.primary());
  }

  private static Set<World> explore(boolean withForce) {
    SiteState first = SiteState.first(1, false);
    Deque<World> open =
        new ArrayDeque<>(
            List.of(new World(List.of(first, SiteState.first(2, true)), Set.of()).with(first)));
    Set<World> seen = new HashSet<>(open);
    while (!open.isEmpty()) {
      World world = open.pop();
      for (SiteState site : world.sites()) {
        List<SiteState> next =
            new ArrayList<>(
                world.told().stream()
                    .filter(one -> one.site() != site.number())
                    .map(site::hearing)
                    .toList());
        if (site.isActive()) {
          next.add(site.handingOver(position(site)));
        } else if (withForce) {
          next.add(site.forced());
        }
        assertThat(next).as("epochs only rise").allMatch(one -> one.epoch() >= site.epoch());
        next.stream()
            .filter(one -> one.epoch() <= EPOCHS)
            .map(world::with)
            .filter(seen::add)
            .forEach(open::add);
      }
    }
    return seen;
  }

  private static SiteReport report(SiteState site) {
    return site.report(
        SYSTEM,
        Optional.of(new SiteReport.Primary(new NodeId("n" + site.number()), position(site)))
            .filter(_ -> site.isActive()));
  }

  private static WalPosition position(SiteState site) {
    return new WalPosition(new TimelineId(site.epoch()), new Lsn(site.epoch()));
  }
}
