package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.os.ProbeClock;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the procedures of docs/security.md, as they are written, on installed machines. */
@Tag("security-manual")
class SecurityManualIT extends NodeKeyProcedures {
  /** Ann works on the machine that is no longer a node, and not as root. */
  private static final String ANN =
      AS_POSTGRES + "REGENT_TOKEN_FILE=/tmp/token regent %s --config /tmp/node.conf";

  private static final String COMPANY_FILE = "/etc/regent/company.pem";
  private static final String NEW_CERTIFICATE =
      "openssl req -new -x509 -subj /CN=company"
          + " -addext subjectAltName=DNS:db.example.org,IP:192.0.2.12 ";
  private static final String BY_NAME =
      "--connect-to ::192.0.2.12: https://db.example.org:7481/liveness";

  /** The daemon reads the certificate file every 10 seconds. */
  private static final Duration RELOAD_LIMIT = Duration.ofSeconds(13);

  @Test
  @Order(20)
  void rootsSocketShowsSettingsOnlyOnADataNode() {
    assertThat(curl(throughSocket(B, "/settings"))).isEqualTo("200");
    assertThat(curl(throughSocket(W, "/settings"))).isEqualTo("403");
  }

  @Test
  @Order(21)
  void thePostgresUserCanUseNeitherTheSocketNorTheCommandLine() {
    assertRefused(
        hosts.attempt(B, AS_POSTGRES + "ls /run/regent/root.d/http.sock"), "Permission denied");
    assertRefused(hosts.attempt(B, AS_POSTGRES + "regent status"), "the cluster is secured");
  }

  @Test
  @Order(22)
  void rootOnTheWitnessCannotCommand() {
    assertRefused(hosts.attempt(W, "regent pause"), "the key of w is not enough");
  }

  @Test
  @Order(23)
  void plainHttpServesMetricsButNotTheApi() {
    assertThat(curl("http://192.0.2.12:7480/metrics")).isEqualTo("200");
    assertThat(curl("http://192.0.2.12:7480/api/v1/databases")).isEqualTo("403");
  }

  @Test
  @Order(24)
  void aTokenCountsOnceItIsListed() {
    hosts.run(B, "regent token ann --role operator >ann 2>/dev/null");
    hosts.write(A, "/tmp/token", hosts.run(B, "head -1 ann"));
    hosts.run(A, "sed 's/^/Authorization: Bearer /' /tmp/token >bearer");
    for (String file : List.of("node.conf", "cluster.conf")) {
      hosts.write(A, "/tmp/" + file, hosts.run(W, "cat /etc/regent/" + file));
    }
    hosts.run(A, "chmod a+r /tmp/token /tmp/*.conf");
    assertThat(curl(verified(asAnn(B)))).isEqualTo("401");
    edit(
        NODES,
        "$a regent.cluster.security.tokens { %s }".formatted(hosts.run(B, "tail -1 ann").strip()));
    awaitStatus(200, verified(asAnn(B)));
    awaitStatus(200, verified(asAnn(C)));
  }

  private String asAnn(NodeId node) {
    return "-H @%s %s".formatted(hosts.file(A, "/root/bearer"), api(node));
  }

  @Test
  @Order(25)
  void curlCanPinTheNodesKey() {
    String fingerprint = hosts.run(B, "regent key 2>/dev/null | cut -d'\"' -f2").strip();
    String pin = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(fingerprint));
    assertThat(curl("--insecure --pinnedpubkey sha256//%s %s".formatted(pin, asAnn(B))))
        .isEqualTo("200");
  }

  @Test
  @Order(26)
  void theHistoryNamesTheTokenAndHidesSecrets() {
    hosts.run(A, ANN.formatted("pause"));
    hosts.run(A, ANN.formatted("resume"));
    hosts.run(B, "regent settings set my.key=hidden");
    assertThat(hosts.run(A, ANN.formatted("history --limit 100")))
        .contains("@a, with the token of ann")
        .doesNotContain("hidden", "192.0.2.0/24");
  }

  @Test
  @Order(27)
  void anInvalidFileLeavesThePreviousTokensInForce() {
    edit(NODES, "/security.tokens/d\n1i regent.cluster.nonsense = 1");
    for (NodeId node : NODES) {
      hosts.awaitOutput(
          A, ANN.formatted("status"), node + ": the previous keys and tokens remain in force");
    }
    assertRefused(hosts.attempt(B, "regent status"), "cluster.conf:1: regent.cluster.nonsense");
    assertThat(curl(verified(asAnn(B)))).isEqualTo("200");
  }

  @Test
  @Order(28)
  void aTokenStopsCountingOnceItsLineIsGone() {
    edit(NODES, "/nonsense/d");
    awaitStatus(401, verified(asAnn(B)));
  }

  @Test
  @Order(29)
  void theAuthoritysCertificateHasTheHttpNames() {
    hosts.run(
        B,
        ": >%s; cat >>/etc/regent/node.conf".formatted(COMPANY_FILE),
        "regent.node { http-names = [db.example.org], https-certificate = %s }\n"
            .formatted(COMPANY_FILE));
    restart(B);
    awaitStatus(200, verified(BY_NAME));
  }

  @Test
  @Order(30)
  void aCertificateWithItsOwnKeyIsReloadedAndServedForItsName() {
    hosts.run(
        B,
        NEW_CERTIFICATE + "-days 100 -newkey rsa:2048 -nodes -keyout company.key -out company.crt");
    hosts.run(B, "cat company.crt company.key >" + COMPANY_FILE);
    MonotonicTime written = ProbeClock.now();
    awaitStatus(200, "--cacert %s %s".formatted(hosts.file(B, "/root/company.crt"), BY_NAME));
    if (BENCHMARK) {
      assertThat(ProbeClock.now().since(written)).isLessThanOrEqualTo(RELOAD_LIMIT);
    }
    assertThat(curl(verified(api(B)))).isEqualTo("401");
  }

  @Test
  @Order(31)
  void aCertificateForTheNodesKeyIsServedToAllAndItsExpiryIsReported() {
    hosts.run(B, NEW_CERTIFICATE + "-days 29 -key %s -out %s".formatted(KEY_FILE, COMPANY_FILE));
    awaitStatus(401, "--cacert %s %s".formatted(hosts.file(B, COMPANY_FILE), api(B)));
    hosts.awaitOutput(B, "regent status", "company.pem expires");
    hosts.run(B, "sed -i /company.pem/d /etc/regent/node.conf");
    restart(B);
  }

  @ParameterizedTest(name = "to {0}")
  @CsvSource({
    "require, require, require, true",
    "offer, prefer, prefer, true",
    "off, prefer, prefer, false",
    "offer, prefer, prefer, true",
    "verify-full, verify-full, require, true"
  })
  @Order(32)
  void postgresTlsChangesNodeByNode(
      String mode, String sslMode, String binding, boolean encrypted) {
    edit(NODES, "s/postgres-tls = .*/postgres-tls = %s/".formatted(mode));
    for (NodeId node : NODES) {
      restart(node);
      awaitReplication();
    }
    awaitTls(sslMode, binding, encrypted);
  }

  @Test
  @Order(33)
  void aBaseBackupVerifiesTheCertificate() {
    String recordCalls =
        """
        set -e
        for program in /usr/lib/postgresql/*/bin/pg_{basebackup,rewind}; do
          mv $program $program.real
          printf '#!/bin/sh\\necho "$0 $*" >>/var/tmp/calls\\nexec "$0.real" "$@"\\n' >$program
          chmod a+rx $program
        done
        install -m 666 /dev/null /var/tmp/calls
        """;
    List.of(B, C).forEach(node -> hosts.run(node, recordCalls));
    awaitRedundant();
    hosts.run(B, "regent reinit --node " + standby);
    assertThat(hosts.run(standby, "cat /var/tmp/calls"))
        .containsPattern("pg_basebackup .*sslmode='verify-full'");
  }

  /** The isolated primary writes a row that its successor never gets. */
  @Test
  @Order(34)
  void aRewindVerifiesTheCertificate() {
    awaitRedundant();
    setLink(primary, false);
    query(primary, "SET synchronous_commit = local; INSERT INTO rows VALUES (0)");
    awaitValue(standby, "SELECT pg_is_in_recovery()", "^f$");
    setLink(primary, true);
    hosts.awaitOutput(primary, "cat /var/tmp/calls", "pg_rewind .*sslmode='verify-full'");
    awaitReplication();
  }
}
