package dev.regent.agent.tool.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PgBouncerChecksTest {
  @Test
  void eachReleaseIsWarnedOfItsOwnFaults() {
    assertThat(warning("1.24.1")).contains("log in as another", "crash", "install 1.26.1");
    assertThat(warning("1.26.0")).contains("log in as another").doesNotContain("crash");
    assertThat(warning("1.26.1")).isEmpty();
  }

  private static String warning(String release) {
    return PgBouncerChecks.release("PgBouncer " + release + "\nlibevent 2.1.13-stable")
        .map(Diagnosis::text)
        .orElse("");
  }
}
