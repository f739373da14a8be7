package dev.regent.agent.service.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.service.pooler.budget.ConnectionBudget;
import dev.regent.agent.service.pooler.budget.Share;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PoolerRequirementsTest {
  @Test
  void pgBouncerMustBeInstalledAndRecent() {
    assertThat(PgBouncerProgram.unsuitable("").orElseThrow()).contains("not installed", "1.26.2");
    assertThat(
            PgBouncerProgram.unsuitable("PgBouncer 1.18.0\nlibevent 2.1.12-stable").orElseThrow())
        .contains("1.18.0 is too old", "apt.postgresql.org");
    assertThat(PgBouncerProgram.unsuitable("PgBouncer 1.9.0")).isPresent();
    assertThat(PgBouncerProgram.unsuitable("PgBouncer 1.24.0")).isPresent();
    assertThat(PgBouncerProgram.unsuitable("PgBouncer 1.24.1")).isEmpty();
    assertThat(PgBouncerProgram.unsuitable("PgBouncer 2.0.0")).isEmpty();
  }

  @Test
  void thePoolsOfAllNodesFitIntoMaxConnections() {
    assertThat(ConnectionBudget.of(Optional.empty(), 3, ConnectionBudget.Usage.DEFAULT))
        .isEqualTo(new ConnectionBudget(new Share(8, 29), Optional.empty()));
    ConnectionBudget reduced =
        ConnectionBudget.of(Optional.of(30), 3, ConnectionBudget.Usage.DEFAULT);
    assertThat(reduced.share().poolSize()).isEqualTo(8);
    assertThat(reduced.warning().orElseThrow()).contains("raise max_connections by 192");
    assertThat(ConnectionBudget.of(Optional.of(30), 3, new ConnectionBudget.Usage(97 + 192, 0, 0)))
        .isEqualTo(new ConnectionBudget(new Share(30, 93), Optional.empty()));
  }

  @Test
  void tooManyMachinesForTheSmallestPoolsAreAWarning() {
    assertThat(
            ConnectionBudget.of(Optional.empty(), 20, ConnectionBudget.Usage.DEFAULT)
                .warning()
                .orElseThrow())
        .endsWith("raise max_connections by 33");
  }

  @Test
  void aNearlyFullServerIsAWarningOnlyIfPoolersUseIt() {
    assertThat(
            ConnectionBudget.of(Optional.empty(), 2, new ConnectionBudget.Usage(97, 95, 80))
                .warning())
        .isPresent();
    assertThat(
            ConnectionBudget.of(Optional.empty(), 2, new ConnectionBudget.Usage(97, 95, 0))
                .warning())
        .isEmpty();
  }
}
