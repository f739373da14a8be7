package dev.regent.agent.tool.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OtherManagerTest {
  @Test
  void managersAreKnownByWhatTheyRun() {
    assertThat(OtherManager.of("/usr/bin/python3\0/usr/bin/patroni\0/etc/patroni.yml\0"))
        .contains(OtherManager.PATRONI);
    assertThat(OtherManager.of("/usr/lib/postgresql/15/bin/repmgrd\0-f\0/etc/repmgr.conf\0"))
        .contains(OtherManager.REPMGRD);
    assertThat(OtherManager.of("pg_autoctl\0run\0")).contains(OtherManager.PG_AUTOCTL);
    assertThat(OtherManager.of("vi\0notes\0/usr/bin/patroni\0")).isEmpty();
    assertThat(OtherManager.of("")).isEmpty();
  }
}
