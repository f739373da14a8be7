package dev.regent.agent.tool.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeepalivedTest {
  @Test
  void aScriptThatPromotesIsAnObstacleAndOneThatChecksIsNot(@TempDir Path directory)
      throws IOException {
    Path promotes = directory.resolve("failover.sh");
    Files.writeString(promotes, "if true; then\n  pg_ctl promote -D $PGDATA\nfi\n");
    Path looks = directory.resolve("check.sh");
    Files.writeString(looks, "# pg_ctl promote was here\npsql -c 'SELECT pg_is_in_recovery()'\n");
    Path configuration = directory.resolve("keepalived.conf");
    Files.writeString(
        configuration,
        """
        vrrp_script check { script "%s 1" }
        vrrp_instance VI_1 { notify_master "%s" }
        # notify_fault "/etc/keepalived/none.sh"
        """
            .formatted(looks, promotes));

    assertThat(Keepalived.promoting(configuration))
        .singleElement()
        .satisfies(found -> {
          assertThat(found.kind()).isEqualTo(Finding.Kind.OBSTACLE);
          assertThat(found.text()).contains(promotes.toString());
          assertThat(found.command()).isPresent();
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "true  | $PGCTL promote -D /data",
        "true  | systemctl stop postgresql",
        "true  | service postgresql-12 restart",
        "true  | kill -9 $PGPID",
        "true  | pkill postgres",
        "true  | pg_promote.sh",
        "false | killall -0 postgres",
        "false | systemctl is-active postgresql",
        "false | pg_ctl status"
      })
  void aCommandIsFoundInAScriptAndInAnIncludedFile(
      boolean harms, String command, @TempDir Path directory) throws IOException {
    Path script = Files.writeString(directory.resolve("fault.sh"), command + "\r\n");
    Path configuration =
        Files.writeString(directory.resolve("keepalived.conf"), "include conf.d/*.conf\n");
    Files.writeString(
        Files.createDirectory(directory.resolve("conf.d")).resolve("vi.conf"),
        "include ../keepalived.conf\n\tnotify_fault %s\n\tnotify_master \"%s\"\n"
            .formatted(script, command));

    assertThat(Keepalived.promoting(configuration)).hasSize(harms ? 2 : 0);
  }

  @Test
  void itsFileIsTheOneThatItWasStartedWith() {
    assertThat(Keepalived.configuration("/usr/sbin/keepalived\0--dont-fork\0"))
        .contains(Path.of("/etc/keepalived/keepalived.conf"));
    assertThat(Keepalived.configuration("keepalived\0-f\0/opt/k.conf\0"))
        .contains(Path.of("/opt/k.conf"));
    assertThat(Keepalived.configuration("keepalived\0--use-file=/opt/k.conf\0"))
        .contains(Path.of("/opt/k.conf"));
    assertThat(Keepalived.configuration("vi\0keepalived\0")).isEmpty();
  }
}
