package dev.regent.simulation.bench.cost;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ComponentTest {
  @Test
  void tellsRegentsTwoProcessesApart() {
    assertThat(Component.of("java", "java -cp x dev.regent.agent.cli.Main node --config a.conf "))
        .isEqualTo(Component.REGENT_DAEMON);
    assertThat(Component.of("java", "java dev.regent.agent.guard.process.GuardMain a b "))
        .isEqualTo(Component.REGENT_GUARD);
  }

  @Test
  void knowsThePeersByTheirCommands() {
    assertThat(Component.of("patroni", "/usr/bin/python3 /usr/bin/patroni p.yml "))
        .isEqualTo(Component.PATRONI);
    assertThat(Component.of("haproxy", "")).isEqualTo(Component.HAPROXY);
    assertThat(Component.of("keepalived", "")).isEqualTo(Component.KEEPALIVED);
    assertThat(Component.of("etcd", "")).isEqualTo(Component.ETCD);
  }

  @Test
  void whatAnybodyStartedIsCountedAndPostgresqlIsNot() {
    assertThat(Component.of("sh", "/bin/sh -c kill -0 7 ")).isEqualTo(Component.HELPER);
    assertThat(Component.HELPER.isControl()).isTrue();
    assertThat(Component.of("postgres", "postgres: walsender ").isControl()).isFalse();
  }
}
