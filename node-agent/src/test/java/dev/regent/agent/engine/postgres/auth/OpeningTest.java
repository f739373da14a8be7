package dev.regent.agent.engine.postgres.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Observation;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class OpeningTest {
  private static final int PROTOCOL_3 = 3 << 16;
  private static final int ERROR_RESPONSE = 'E';
  private static final int AUTHENTICATION_REQUEST = 'R';

  @Test
  void aPrimaryIsNotReportedOpenBeforeItIsSignaled() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      a.engine.server().close();

      try (Connection admin = a.admin()) {
        // The job reads this view after it has written the file.
        admin.createStatement().execute("BEGIN; LOCK pg_hba_file_rules");
        CompletableFuture<Void> opening = CompletableFuture.runAsync(() -> a.must(new Job.Open()));
        assertStillClosed(a);
        admin.createStatement().execute("ROLLBACK");
        opening.join();
      }
      assertThat(a.observe().acceptsClients()).isTrue();
    }
  }

  @Test
  void aSignaledPostmasterReloadsBeforeItAcceptsAWaitingClient() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      ServerContext server = a.engine.server();
      server.close();
      try (Socket early = requestLogin(a)) {
        assertThat(early.getInputStream().read()).isEqualTo(ERROR_RESPONSE);
      }
      assertThat(a.observe().acceptsClients()).isFalse();
      AtomicBoolean announced = new AtomicBoolean();
      server.config().onOpen(() -> announced.set(true));

      server.processes().signalPostmaster(Libc.SIGSTOP);
      CompletableFuture<Void> opening = CompletableFuture.runAsync(() -> a.must(new Job.Open()));
      TestNode.await(announced::get, "the announcement");
      assertThat(a.observe().acceptsClients()).isTrue();

      try (Socket waiting = requestLogin(a)) {
        server.processes().signalPostmaster(Libc.SIGCONT);
        assertThat(waiting.getInputStream().read()).isEqualTo(AUTHENTICATION_REQUEST);
      }
      opening.join();
    }
  }

  /** Connects and sends a startup message, without waiting for the postmaster. */
  private static Socket requestLogin(TestNode node) throws IOException {
    byte[] fields = "user\0app\0database\0postgres\0\0".getBytes(StandardCharsets.UTF_8);
    int length = 2 * Integer.BYTES + fields.length;
    Socket socket = new Socket(node.endpoint.host(), node.endpoint.port());
    socket
        .getOutputStream()
        .write(ByteBuffer.allocate(length).putInt(length).putInt(PROTOCOL_3).put(fields).array());
    return socket;
  }

  private static void assertStillClosed(TestNode node) {
    TestNode.await(node.engine.server().config()::isOpen, "the open file");
    Observation seen = node.observe();
    assertThat(seen.postgres().status().answers()).isTrue();
    assertThat(seen.acceptsClients()).isFalse();
  }

  @Test
  void aStandbyIsNotReportedOpenBeforeItHasReloaded() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      b.must(new Job.Cut(b.next(), true));

      assertOpensWithTheReload(b, new Job.Follow(a.upstream(), Remedy.NONE, true));
    }
  }

  /** A frozen postmaster postpones the reload, while existing sessions still answer. */
  private static void assertOpensWithTheReload(TestNode node, Job job) {
    ServerContext server = node.engine.server();
    assertThat(node.observe().acceptsClients()).isFalse();
    server.processes().signalPostmaster(Libc.SIGSTOP);
    CompletableFuture<Void> opening = CompletableFuture.runAsync(() -> node.must(job));
    try {
      assertStillClosed(node);
    } finally {
      server.processes().signalPostmaster(Libc.SIGCONT);
    }
    opening.join();
    assertThat(node.observe().acceptsClients()).isTrue();
  }
}
