package dev.regent.agent.service.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PgBouncerFixesTest {
  private static final String ALL = String.join(", ", PgBouncerFixes.all());

  @ParameterizedTest
  @CsvSource({"1.24.1, true", "1.26.1, true", "1.26.2, false", "1.26.10, false", "2.0.0, false"})
  void theVersionDecidesWithoutAChangelog(String release, boolean isOutdated) {
    assertThat(PgBouncerFixes.missing(release, () -> "").isPresent()).isEqualTo(isOutdated);
  }

  @Test
  void aPackageMustListEveryFixThatItsVersionLacks() {
    String withoutOlder = ALL.replace("CVE-2026-6668", "CVE-2026-66680");

    assertThat(PgBouncerFixes.missing("1.24.1", () -> ALL)).isEmpty();
    assertThat(PgBouncerFixes.missing("1.26.1", () -> withoutOlder)).isEmpty();
    assertThat(PgBouncerFixes.missing("1.24.1", () -> withoutOlder))
        .get()
        .asString()
        .contains("CVE-2026-6668;", "install 1.26.2");
  }
}
