package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Installs the previous release from signed repositories, with the Ansible role's tasks, and
 * upgrades it. The machine a uses apt and b uses dnf; w is the web server. All three are Debian.
 */
@Tag("repository")
class SignedRepositoryTest extends PackagedCluster {
  private static final String APT = "apt-get update --error-on=any && apt-get install -y regent";
  private static final String DNF = "dnf --refresh -y upgrade regent";
  private static final String VERSION = "cat /usr/lib/regent/current/version";

  /** Tells dnf about the packages that Debian has installed. */
  private static final String BASE_SYSTEM =
      """
      set -e
      mkdir -p /etc/pki/rpm-gpg /etc/yum.repos.d
      cat >base.spec <<END
      Name: base
      Version: 1
      Release: 1
      Summary: base
      License: none
      Provides: glibc = 2.28, coreutils, grep, sed, util-linux, /bin/sh
      Provides: system-release(releasever) = 9
      %description
      %files
      END
      rpmbuild -bb --quiet base.spec
      rpm --install rpmbuild/RPMS/*/base-*.rpm
      """;

  private static final String PLAY =
      """
      set -e
      export ANSIBLE_ROLES_PATH=/srv/shared/ansible/roles
      ansible-playbook -c local -i localhost, /dev/stdin <<END
      - hosts: all
        gather_facts: false
        vars:
          ansible_python_interpreter: /usr/bin/python3
          regent_repository: http://w/regent
          regent_repository_key: /srv/shared/previous/regent.asc
        tasks:
          - set_fact: {ansible_facts: {os_family: %s, pkg_mgr: %s}}
          - import_role: {name: regent, tasks_from: repository}
      END
      """;

  private SigningKey key;
  private Path shared;
  private Path deb;
  private Path rpm;
  private String previousVersion;

  @Override
  SystemdHosts bootHosts(Topology topology, Path directory) throws IOException {
    return SystemdHosts.bootWithAdministrationTools(topology, directory, System.out::println);
  }

  @Override
  protected void start(Path directory) throws IOException {
    require("createrepo_c", "createrepo-c");
    key = closeLater(new SigningKey());
    Path oldDeb = Packages.previous(directory.resolve("old"));
    Path oldRpm = Packages.previousRpm(directory.resolve("old-rpm"));
    deb = Packages.current();
    rpm = Packages.currentRpm();
    boot("repository", List.of(A, B), Files.createDirectory(directory.resolve("hosts")));
    shared = directory.resolve("hosts/shared");
    Shell.run(List.of("cp", "-r", ROOT.resolve("config/ansible").toString(), shared.toString()));
    key.publish(shared.resolve("previous"), oldDeb, oldRpm);
    key.run(
        "%s '%s' '%s'"
            .formatted(
                SigningKey.repository(shared + "/previous", shared.resolve("next")), deb, rpm));

    hosts.run(A, "rm /etc/apt/sources.list");
    hosts.run(B, BASE_SYSTEM);
    hosts.run(W, "systemctl stop firewalld && mkdir /srv/www");
    hosts.run(W, "systemd-run python3 -m http.server -d /srv/www 80");
    hosts.await(A, ": </dev/tcp/w/80");
  }

  /** Publishes a copy of a directory, after a script has run in that copy. */
  private void serve(String name, String change) {
    hosts.run(
        W,
        "set -e; cd /srv/www; rm -rf regent; cp -r /srv/shared/%s regent; cd regent; %s"
            .formatted(name, change));
  }

  @Test
  @Order(1)
  void thePreviousReleaseIsInstalled() {
    serve("previous", "");

    hosts.run(A, PLAY.formatted("Debian", "apt"));
    hosts.run(B, PLAY.formatted("RedHat", "dnf"));

    previousVersion = hosts.run(A, VERSION);
    for (NodeId node : List.of(A, B)) {
      assertThat(hosts.run(node, VERSION)).isEqualTo(previousVersion);
      assertThat(hosts.run(node, "systemctl is-enabled regent")).contains("enabled");
    }
  }

  @Test
  @Order(2)
  void aRepositoryWithAnotherKeyIsRefused() throws IOException {
    try (SigningKey other = new SigningKey()) {
      other.publish(shared.resolve("forged"), deb, rpm);
    }
    serve("forged", "");

    assertNotUpgraded(A, APT, "Missing key|NO_PUBKEY");
    assertNotUpgraded(B, DNF, "repomd.xml GPG signature verification error");
  }

  @Test
  @Order(3)
  void aTamperedPackageIsRefused() {
    serve(
        "next",
        "for file in apt/*.deb rpm/*.rpm; do"
            + " echo tampered | dd of=$file bs=1 seek=1000000 conv=notrunc status=none; done");

    assertNotUpgraded(A, APT, "Hash Sum mismatch");
    assertNotUpgraded(B, DNF, "checksum doesn't match");
  }

  /** The index is genuine here, so only the check of the package's own signature is left. */
  @Test
  @Order(4)
  void anUnsignedRpmIsRefused() {
    key.run(
        """
        cd %s; cp -r next unsigned; cd unsigned/rpm
        rpmsign --delsign --define '_gpg_name %s' *.rpm
        createrepo_c --quiet .
        gpg --yes --armor --detach-sign repodata/repomd.xml
        """
            .formatted(shared, SigningKey.NAME));
    serve("unsigned", "");

    assertNotUpgraded(B, DNF, "is not signed");
  }

  @Test
  @Order(5)
  void theGenuineReleaseIsAnUpgrade() {
    serve("next", "");

    hosts.run(A, APT);
    hosts.run(B, DNF);

    for (NodeId node : List.of(A, B)) {
      String version = hosts.run(node, VERSION);
      assertThat(version).isNotEqualTo(previousVersion);
      assertThat(hosts.run(node, "regent version")).contains(version.strip());
    }
    assertThat(hosts.run(A, "apt-cache madison regent")).contains(previousVersion.strip());
  }

  private void assertNotUpgraded(NodeId node, String command, String reason) {
    assertRefused(hosts.attempt(node, command), reason);
    assertThat(hosts.run(node, VERSION)).isEqualTo(previousVersion);
  }
}
