package dev.regent.agent.tool.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnitTest {
  private static final Path DATA = Path.of("/var/lib/postgresql/15/main");

  @Test
  void theServiceOfAProcessIsFoundByItsCgroup() {
    assertThat(Unit.of("0::/system.slice/system-postgresql.slice/postgresql@15-main.service\n"))
        .contains("postgresql@15-main.service");
    assertThat(Unit.of("0::/user.slice/user-0.slice/session-1.scope\n")).isEmpty();
    assertThat(Unit.of("0::/\n")).isEmpty();
  }

  @Test
  void theUnitThatYieldsIsFoundAgain(@TempDir Path directory) throws IOException {
    Unit unit = new Unit("postgresql@15-main.service", directory);
    assertThat(Unit.yielding(DATA, directory)).isEmpty();
    Files.createDirectories(directory.resolve("postgresql@15-main.service.d"));
    Files.writeString(unit.dropIn(), Unit.condition(DATA));

    assertThat(Unit.yielding(DATA, directory)).contains(unit);
    assertThat(Unit.yielding(DATA.resolveSibling("other"), directory)).isEmpty();
    assertThat(Unit.condition(DATA))
        .contains("ConditionPathIsSymbolicLink=!/var/lib/postgresql/15/main/standby.signal");
  }

  @Test
  void aServiceThatOnlyHappenedToStartTheServerIsNotItsUnit() {
    long postmaster = ProcessHandle.current().pid();
    assertThat(Unit.isFor("postgresql@15-main.service", postmaster)).isTrue();
    assertThat(Unit.isFor("postgresql-17.service", postmaster)).isTrue();
    assertThat(Unit.isFor("patroni.service", postmaster)).isFalse();
    assertThat(Unit.isFor("ssh.service", postmaster)).isFalse();
  }
}
