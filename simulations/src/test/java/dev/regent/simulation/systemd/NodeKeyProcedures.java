package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** The first part of {@link SecurityManualIT}: the procedures for lost machines and node keys. */
abstract class NodeKeyProcedures extends SecuredMachines {
  private static final List<String> ROLES = List.of("regent", "regent_repl", "regent_rewind");
  private static final Duration THREE_LEASES = Duration.ofSeconds(12);

  @Test
  @Order(1)
  void aLostNodeIsRemoved() {
    hosts.await(B, "regent give-vote --node c");
    hosts.run(B, "regent settings set work_mem=5MB");
    hosts.run(B, "regent remove-node --node a");
    edit(NODES, "/(name|node) = \"a\"|\"a\" = /d; /voters/s/\"a\"/\"c\"/");
  }

  @Test
  @Order(2)
  void theRemovedMachineCanNeitherSeeNorCommand() throws IOException {
    hosts.powerOn(A);
    hosts.await(A, "! regent status");
    assertThat(hosts.attempt(A, "regent pause").code()).isNotZero();
  }

  @Test
  @Order(3)
  void theRemovedMachinesKeyIsLogged() {
    hosts.awaitOutput(
        B,
        JOURNAL,
        "shows the key " + hosts.run(A, "regent key 2>/dev/null | cut -d'\"' -f2").strip());
    hosts.run(A, "systemctl disable --now regent");
  }

  @Test
  @Order(4)
  void theStolenPasswordsStillWork() {
    awaitRedundant();
    assertThat(ROLES).map(this::logInWithStolenPassword).containsOnly("on");
  }

  @Test
  @Order(5)
  void thePasswordsAndTheAuthorityAreReplaced() {
    hosts.run(B, "regent pause");
    for (String role : ROLES) {
      hosts.run(B, "head -c 24 /dev/urandom | base64 >%s/%s.password".formatted(SECRETS, role));
      copy("%s/%s.password".formatted(SECRETS, role), B, C);
    }
    hosts.run(B, "rm %s/authority.pem && regent security authority --create".formatted(SECRETS));
    copy(SECRETS + "/authority.pem", B, C);
    restart(primary, standby);
    hosts.await(B, "regent resume");
    awaitReplication();
  }

  @Test
  @Order(6)
  void theStolenPasswordsNoLongerWork() {
    assertThat(ROLES)
        .map(this::logInWithStolenPassword)
        .allMatch(output -> output.contains("password authentication failed"));
  }

  @Test
  @Order(7)
  void onlyTheNewAuthorityVerifiesHttps() {
    String withOldAuthority = curl(verified(api(B)));
    trustAuthorityOf(C);
    awaitStatus(401, verified(api(B)));
    assertThat(withOldAuthority).contains("certificate");
  }

  @Test
  @Order(8)
  void settingsAndRulesStayInForceAndCanBeChanged() {
    assertThat(hosts.run(B, "regent settings show")).containsPattern("work_mem.*5MB");
    assertThat(hosts.run(B, "regent hba show")).containsPattern("host +all +app");
    hosts.run(B, "regent settings set jit=off");
    awaitValue(C, "SELECT current_setting('work_mem'), current_setting('jit')", "^5MB.off$");
  }

  @Test
  @Order(9)
  void aWitnessCannotCreateAnAuthority() {
    assertRefused(
        hosts.attempt(W, "regent security authority --create"), "a witness does not hold");
  }

  @Test
  @Order(10)
  void aNodeWithoutItsKeyDoesNotStart() {
    hosts.run(W, "mv %s old-key && cp %s old-cluster".formatted(KEY_FILE, CLUSTER_FILE));
    assertWitnessDoesNotStart("node-key.pem is missing.*regent key");
  }

  @Test
  @Order(11)
  void aNodeWithAnUnlistedKeyDoesNotStart() {
    hosts.run(W, "regent key");
    assertWitnessDoesNotStart("correct that entry on all nodes");
  }

  private void assertWitnessDoesNotStart(String reason) {
    int code = hosts.attempt(W, "systemctl restart regent").code();
    hosts.awaitOutput(W, JOURNAL, reason);
    hosts.run(W, "systemctl stop regent");
    assertThat(code).isNotZero();
  }

  @Test
  @Order(12)
  void aNodeStartsOnceItsNewKeyIsListed() {
    String line = hosts.run(W, "regent key 2>/dev/null").strip();
    edit(NODES, "s/^ *\"?w\"? = \".*/%s/".formatted(line));
    restart(W);
    hosts.awaitOutput(W, "regent status", REDUNDANT);
  }

  @Test
  @Order(13)
  void doctorReportsTheKeyOfAnOldBackup() {
    hosts.run(
        W,
        "cp -p %1$s new-key && cp old-key %1$s && cp old-cluster %2$s"
            .formatted(KEY_FILE, CLUSTER_FILE));
    String diagnosis = hosts.attempt(W, "regent doctor").output();
    hosts.run(W, "cp new-key %s && rm new-key".formatted(KEY_FILE));
    copy(CLUSTER_FILE, B, W);
    // The daemon may have read the old file in the meantime.
    restart(W);
    awaitRedundant();
    assertThat(diagnosis).contains("refuses this machine");
  }

  @Test
  @Order(14)
  void eachKeyExistsOnlyInItsOwnFile() {
    String search = "grep -rlsF -D skip --exclude-dir=apt -f - /etc /run /tmp /var /root || true";
    for (NodeId owner : NODES) {
      String part = hosts.run(owner, "sed -n '/PRIVATE KEY/{n;n;p;q}' " + KEY_FILE);
      for (NodeId machine : machines()) {
        assertThat(hosts.run(machine, search, part).strip())
            .as("the key of %s on %s", owner, machine)
            .isEqualTo(machine.equals(owner) ? KEY_FILE : "");
      }
    }
  }

  @Test
  @Order(15)
  void aNewMachineCanTakeOverTheKey() {
    hosts.run(W, "systemctl stop regent");
    hosts.run(W, "find /var/lib/regent -mindepth 1 ! -name node-key.pem -delete");
    hosts.run(W, "systemctl start regent");
    hosts.awaitOutput(W, "regent status", REDUNDANT);
  }

  @Test
  @Order(16)
  void aTokenInTheWitnessesFileCountsOnlyThere() {
    String before = hosts.run(B, "cat " + CLUSTER_FILE);
    hosts.run(W, "regent token eve --role admin >eve 2>/dev/null");
    hosts.run(W, "head -1 eve | sed 's/^/Authorization: Bearer /' >bearer");
    hosts.run(W, "echo \"regent.cluster.security.tokens { $(tail -1 eve) }\" >>" + CLUSTER_FILE);
    restart(W);
    awaitRedundant();
    String bearer = "-H @%s ".formatted(hosts.file(W, "/root/bearer"));
    assertThat(curl(bearer + "--insecure " + api(W))).isEqualTo("200");
    assertThat(curl(verified(bearer + api(B)))).isEqualTo("401");
    assertThat(hosts.run(B, "cat " + CLUSTER_FILE)).isEqualTo(before);
  }

  @Test
  @Order(17)
  void restartingTheDataNodesExcludesAnUnlistedWitness() {
    String right = hosts.run(B, "cat " + CLUSTER_FILE);
    awaitWitnessQuorum(true);
    edit(List.of(B, C), "s/^( *\"?w\"? = \").{8}/\\100000000/");
    restart(B, C);
    awaitWitnessQuorum(false);
    hosts.awaitOutput(B, "regent status", "is the primary");
    String view = curlWithBody(throughSocket(W, ""));
    NODES.forEach(node -> hosts.write(node, CLUSTER_FILE, right));
    awaitRedundant();
    assertThat(view).contains("\"quorum\":false");
  }

  private void awaitWitnessQuorum(boolean quorum) {
    Await.result(
        Launcher.WAIT_LIMIT,
        "the witness reports quorum " + quorum,
        () -> curlWithBody(throughSocket(W, "")),
        view -> view.contains("\"quorum\":" + quorum));
  }

  @Test
  @Order(18)
  void aWitnessWithoutKeysDoesNotStart() {
    awaitRedundant();
    edit(List.of(W), WITHOUT_KEYS);
    assertWitnessDoesNotStart("run regent security enable");
    setLink(primary, false);
    Await.pass(THREE_LEASES);
    assertThat(query(standby, "SELECT pg_is_in_recovery()")).isEqualTo("t");
  }

  @Test
  @Order(19)
  void theFailoverFollowsOnceTheWitnessHasItsKeys() {
    copy(CLUSTER_FILE, B, W);
    restart(W);
    awaitValue(standby, "SELECT pg_is_in_recovery()", "^f$");
    setLink(primary, true);
    awaitRedundant();
  }
}
