package dev.regent.controller.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.remote.RemoteActorRefProvider;
import akka.stream.KillSwitch;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.local.JournalSettings;
import dev.regent.controller.actor.transport.Router;
import dev.regent.controller.journal.Journal;
import dev.regent.controller.role.view.Membership;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in one JVM, over real sockets and real journals. */
class ClusterSystemTest {
  @TempDir Path directory;
  private final ClusterSettings cluster = Clusters.three();
  private LocalNodes nodes;

  @BeforeEach
  void prepare() {
    nodes = new LocalNodes(directory, cluster, node -> Optional.empty());
  }

  @AfterEach
  void stopAll() {
    nodes.close();
  }

  @Test
  void threeNodesFormOneLedgerAndAgreeOnALeader() {
    nodes.startAll();
    assertThat(nodes.state(Clusters.A).replica().state().orElseThrow().formation())
        .isEqualTo(nodes.state(Clusters.W).replica().state().orElseThrow().formation());
  }

  @Test
  void anotherVoterLeadsAfterTheLeaderIsGone() {
    nodes.startAll();
    LocalNodes.await(() -> Stream.of(Clusters.A, Clusters.B, Clusters.W).allMatch(nodes::areAllUp));
    NodeId gone = nodes.leader().orElseThrow();
    nodes.stop(gone);
    LocalNodes.await(() -> nodes.leader().filter(leader -> !leader.equals(gone)).isPresent());

    NodeId left = nodes.any();
    // Nothing here downs the member, so this is the verdict of the split-brain resolver.
    LocalNodes.await(() -> nodes.membership(left).state(gone) == Membership.State.DOWNED);
  }

  @Test
  void aDownedMemberComesBackByItselfAndNoVoterNotices() {
    nodes.startAll();
    LocalNodes.await(() -> nodes.areAllUp(Clusters.W));
    List<ActorSystem<?>> members = new ArrayList<>();
    List<ActorSystem<?>> voters = new ArrayList<>();
    nodes.system(Clusters.A).listenToMembership(collecting(members));
    nodes.system(Clusters.A).listen(collecting(voters));
    Cluster cluster = Cluster.get(members.getFirst());
    cluster.manager().tell(new Down(cluster.selfMember().address()));
    LocalNodes.await(() -> members.size() == 2);
    LocalNodes.await(
        () -> nodes.membership(Clusters.W).of(Clusters.A).orElseThrow().downings() > 0);
    LocalNodes.await(() -> nodes.areAllUp(Clusters.W));
    assertThat(voters).hasSize(1);
    assertThat(voters.getFirst().getWhenTerminated().toCompletableFuture()).isNotDone();
    assertThat(nodes.leader()).isPresent();
  }

  @Test
  void aVotersSystemThatEndsIsReplacedAndTheAgentsRouterStillWorks() {
    nodes.startAll();
    BlockingQueue<Envelope> agent = new LinkedBlockingQueue<>();
    nodes.system(Clusters.A).registerAgent(Clusters.ORDERS, agent::add);
    Router router = nodes.system(Clusters.B).router();
    nodes.system(Clusters.A).system().terminate();
    nodes.system(Clusters.B).system().terminate();
    LocalNodes.await(() -> nodes.system(Clusters.A).view(Clusters.ORDERS).state().isPresent());
    sendUntilReceived(router, agent);
  }

  /** If only its streams were restarted, the node would quarantine its peers again and again. */
  @Test
  void aSystemWhoseInboundStreamFailsIsReplaced() throws ReflectiveOperationException {
    nodes.startAll();
    ActorSystem<?> failing = nodes.system(Clusters.A).system();
    ActorSystem<?> peer = nodes.system(Clusters.B).system();

    failInboundStreams(failing);

    LocalNodes.await(failing.getWhenTerminated().toCompletableFuture()::isDone);
    BlockingQueue<Envelope> agent = new LinkedBlockingQueue<>();
    nodes.system(Clusters.A).registerAgent(Clusters.ORDERS, agent::add);
    sendUntilReceived(nodes.system(Clusters.B).router(), agent);
    assertThat(peer.getWhenTerminated().toCompletableFuture()).isNotDone();
  }

  /** Artery drops unreadable input, so a test can cause this failure only from the inside. */
  private static void failInboundStreams(ActorSystem<?> system)
      throws ReflectiveOperationException {
    var provider =
        (RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider();
    Field killSwitch = provider.transport().getClass().getDeclaredField("inboundKillSwitch");
    killSwitch.setAccessible(true);
    ((KillSwitch) killSwitch.get(provider.transport())).abort(new IllegalStateException("test"));
  }

  @Test
  void aReturningPeerIsReachedAgain() throws Exception {
    timeToReachAReturningPeer(1);
  }

  @Test
  @Tag("benchmark")
  void aReturningPeerIsReachedSoon() throws Exception {
    assertThat(timeToReachAReturningPeer(60)).isLessThan(Duration.ofSeconds(3));
  }

  /** The peer stays away while that many messages are sent to it, ten in each second. */
  private Duration timeToReachAReturningPeer(int lostMessages) throws Exception {
    nodes.startAll();
    nodes.stop(Clusters.A);
    Router router = nodes.system(Clusters.W).router();
    for (int i = 0; i < lostMessages; i++) {
      router.send(toAgentOfA(i));
      Thread.sleep(100);
    }
    BlockingQueue<Envelope> agent = new LinkedBlockingQueue<>();
    nodes.start(Clusters.A);
    long up = System.nanoTime();
    nodes.system(Clusters.A).registerAgent(Clusters.ORDERS, agent::add);
    sendUntilReceived(router, agent);
    Duration took = Duration.ofNanos(System.nanoTime() - up);
    System.out.printf("MEASURED a returning peer is reached after %d ms%n", took.toMillis());
    return took;
  }

  @Test
  void aNodeThatStopsWhileItJoinsLeavesNoMembershipSystem() {
    List<ActorSystem<?>> members = new CopyOnWriteArrayList<>();
    nodes.start(Clusters.A);
    nodes.system(Clusters.A).listenToMembership(collecting(members));

    nodes.stop(Clusters.A);

    LocalNodes.await(() -> !members.isEmpty());
    assertThat(members.getFirst().getWhenTerminated().toCompletableFuture()).isDone();
  }

  @Test
  void aPortThatIsTakenIsRefusedByName() {
    nodes.start(Clusters.A);
    Journal other =
        Journal.open(new JournalSettings.Sqlite(directory.resolve("other.sqlite").toString()));
    assertThatThrownBy(() -> ClusterSystem.start(nodes.setup(Clusters.A, other)))
        .isInstanceOf(StartRefused.class)
        .hasMessageContaining(
            "Cannot listen on " + cluster.node(Clusters.A).orElseThrow().clusterEndpoint());
    other.close();
  }

  /** Messages are lost until the two nodes are connected. */
  private static void sendUntilReceived(Router router, BlockingQueue<Envelope> agentOfA) {
    Envelope message = toAgentOfA(0);
    LocalNodes.await(() -> {
      router.send(message);
      return agentOfA.contains(message);
    });
  }

  private static Envelope toAgentOfA(long request) {
    Message any =
        new Message.ReportRequest(
            new dev.regent.protocol.Session(Clusters.A, 1, 1),
            dev.regent.protocol.Revision.NONE,
            request);
    return new Envelope(Clusters.ORDERS, Optional.empty(), Clusters.B, Clusters.A, any);
  }

  private static ClusterListener collecting(List<ActorSystem<?>> systems) {
    return new ClusterListener() {
      @Override
      public void up(ActorSystem<?> system) {
        systems.add(system);
      }

      @Override
      public void down(String name) {
        // Whoever waits looks at the next one.
      }
    };
  }
}
