package dev.regent.agent.postgres.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Observation;
import dev.regent.agent.postgres.TestCluster;
import dev.regent.agent.postgres.TestNode;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.process.Libc;
import dev.regent.protocol.message.Remedy;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class OpeningTest {

  @Test
  void aPrimaryIsNotReportedOpenBeforeItHasReloaded() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      a.engine.server().close();

      assertOpensWithTheReload(a, new Job.Open());
    }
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
      TestNode.await(server.config()::isOpen, "the open file");
      Observation early = node.observe();
      assertThat(early.postgres().status().answers()).isTrue();
      assertThat(early.acceptsClients()).isFalse();
    } finally {
      server.processes().signalPostmaster(Libc.SIGCONT);
    }
    opening.join();
    assertThat(node.observe().acceptsClients()).isTrue();
  }
}
