package dev.regent.agent.tool.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedHatChecksTest {
  private static final String UNIT = "postgresql-17.service";

  @TempDir Path root;

  @Test
  void anEnabledServiceIsFoundOnThePortOfItsDataDirectory() throws IOException {
    write(
        "usr/lib/systemd/system/" + UNIT,
        "[Service]\nEnvironment=PGDATA=/var/lib/pgsql/17/data/\n");
    write("var/lib/pgsql/17/data/postgresql.conf", "#port = 5433\n");
    assertThat(DistributionCluster.startedOn(5432, root)).isEmpty();

    write("etc/systemd/system/multi-user.target.wants/" + UNIT, "");
    assertThat(DistributionCluster.startedOn(5432, root))
        .extracting(DistributionCluster::service)
        .containsExactly("postgresql-17");

    write("etc/systemd/system/%s.d/override.conf".formatted(UNIT), "Environment=PGDATA=/data\n");
    assertThat(DistributionCluster.startedOn(5432, root)).as("never initialized").isEmpty();
    write("data/postgresql.conf", "port = 5433 # moved\n");
    assertThat(DistributionCluster.startedOn(5432, root)).isEmpty();
    assertThat(DistributionCluster.startedOn(5433, root)).hasSize(1);
  }

  @Test
  void onlyTheClosedPortsAreNamed() {
    List<String> ports = List.of("5432/tcp", "7400/tcp", "7401/tcp", "7480/tcp");

    assertThat(HostSecurityChecks.firewalld(ports, "5432/udp 7400-7401/tcp\n").text())
        .contains("--permanent --add-port=5432/tcp --add-port=7480/tcp && firewall-cmd --reload");
    assertThat(HostSecurityChecks.firewalld(ports, "5432/tcp 7400-7480/tcp\n").level())
        .isEqualTo(Diagnosis.Level.OK);
  }

  @Test
  void theStateOfSelinuxIsReportedWhereItExists() throws IOException {
    assertThat(HostSecurityChecks.selinux(root)).isEmpty();
    write("sys/fs/selinux/enforce", "0");
    assertThat(HostSecurityChecks.selinux(root).orElseThrow().text()).isEqualTo("permissive");
    write("sys/fs/selinux/enforce", "1");
    assertThat(HostSecurityChecks.selinux(root).orElseThrow().text()).contains("is enforcing");
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).resolveSibling(""));
    Files.writeString(root.resolve(file), text);
  }
}
