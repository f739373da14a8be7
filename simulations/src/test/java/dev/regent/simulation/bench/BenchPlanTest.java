package dev.regent.simulation.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.simulation.bench.contender.ComparedSystem;
import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.contender.Replicated;
import dev.regent.simulation.bench.report.FaultUnderLoad;
import dev.regent.simulation.command.CommandWords;
import java.util.List;
import org.junit.jupiter.api.Test;

class BenchPlanTest {
  @Test
  void everyProductRunsAsShippedByDefault() throws CommandWords.Wrong {
    BenchPlan plan = plan();
    assertThat(plan.runs()).isEqualTo(5);
    assertThat(plan.entries().stream().map(ComparedSystem::label))
        .containsExactly(
            "regent default sync", "patroni default sync", "pg_auto_failover default sync");
    assertThat(plan.strikes())
        .hasSize(12)
        .startsWith(new FaultUnderLoad("postmaster-killed", "none"));
  }

  @Test
  void everyProductInEverySetting() throws CommandWords.Wrong {
    BenchPlan plan =
        plan("--against", "patroni", "--settings", "default,fast", "--mode", "sync,async");
    assertThat(plan.entries().stream().map(ComparedSystem::label))
        .containsExactly(
            "regent default sync",
            "patroni default sync",
            "regent default async",
            "patroni default async",
            "regent fast sync",
            "patroni fast sync",
            "regent fast async",
            "patroni fast async");
  }

  @Test
  void faultsComeInTheirOwnOrder() throws CommandWords.Wrong {
    assertThat(plan("--only", "switchover,postmaster-killed").strikes())
        .extracting(FaultUnderLoad::fault)
        .containsExactly("postmaster-killed", "switchover");
  }

  @Test
  void eachFaultUnderEachLoad() throws CommandWords.Wrong {
    assertThat(plan("--only", "switchover,node-killed", "--load", "none,bulk").strikes())
        .containsExactly(
            new FaultUnderLoad("switchover", "none"),
            new FaultUnderLoad("node-killed", "none"),
            new FaultUnderLoad("switchover", "bulk"),
            new FaultUnderLoad("node-killed", "bulk"));
    assertThatThrownBy(() -> plan("--load", "heavy"))
        .hasMessage("--load takes [none, clients, bulk, checkpoint, replay, sessions], got: heavy");
  }

  @Test
  void againstNoneMeasuresOnlyRegent() throws CommandWords.Wrong {
    assertThat(plan("--against", "none").entries()).hasSize(1);
  }

  @Test
  void systemsSelectsASingleProduct() throws CommandWords.Wrong {
    assertThat(plan("--systems", "patroni").entries().stream().map(ComparedSystem::label))
        .containsExactly("patroni default sync");
    assertThatThrownBy(() -> plan("--against", "none", "--systems", "patroni"))
        .isInstanceOf(CommandWords.Wrong.class);
  }

  @Test
  void anUnknownChoiceIsRefused() {
    assertThatThrownBy(() -> plan("--against", "repmgr"))
        .hasMessage("--against takes [patroni, pg_auto_failover], got: repmgr");
    assertThatThrownBy(() -> plan("--runs", "0")).hasMessage("--runs must be 1 to 100, got: 0");
  }

  @Test
  void thePageRepeatsShortFaultsAndSelectedLongOnes() {
    assertThat(pageFaults(Product.REGENT, Level.DEFAULT))
        .containsExactly("switchover", "switchover", "cable-pulled");
    assertThat(pageFaults(Product.REGENT, Level.LAN))
        .containsExactly("cable-pulled", "cable-pulled");
    assertThat(pageFaults(Product.PATRONI, Level.LAN)).containsExactly("cable-pulled");
  }

  private static List<String> pageFaults(Product product, Level level) {
    var system = new ComparedSystem(product, level, Replicated.SYNC);
    return PageSession.strikes(system, List.of("switchover", "cable-pulled"), 2).stream()
        .map(FaultUnderLoad::fault)
        .toList();
  }

  private static BenchPlan plan(String... words) throws CommandWords.Wrong {
    return BenchPlan.of(CommandWords.of(BenchSyntax.FAILOVER, List.of(words)));
  }
}
