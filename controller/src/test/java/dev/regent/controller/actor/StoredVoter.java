package dev.regent.controller.actor;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.ConfigFactory;
import dev.regent.controller.actor.Script.Answer;
import dev.regent.controller.actor.metrics.Milestones;
import dev.regent.controller.actor.voter.DatabaseActor;
import dev.regent.controller.actor.voter.DatabaseCommand;
import dev.regent.controller.actor.voter.DatabasePorts;
import dev.regent.controller.actor.voter.DatabaseSetup;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.journal.Journal;
import dev.regent.controller.keeper.KeeperLink;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A voter with a real journal and its own ActorSystem, which stores the events that a test
 * supplies.
 */
final class StoredVoter implements AutoCloseable {
  private static final int STORES_AT_ONCE = 50;

  private final ActorTestKit kit;
  private final VoterView view = new VoterView();
  private final Deque<List<JournalEvent>> toStore = new ArrayDeque<>();
  private final ActorRef<DatabaseCommand> voter;
  private final TestProbe<VoterView.Snapshot> reader;
  private int stores;
  private long deepest;

  StoredVoter(Journal journal) {
    this.kit =
        ActorTestKit.create(
            "stored",
            journal
                .akkaConfig()
                .withFallback(ConfigFactory.parseResources("regent-akka.conf"))
                .withFallback(ConfigFactory.parseResources("regent-serialization.conf"))
                .withFallback(ConfigFactory.defaultReference())
                .resolve());
    DatabaseSetup setup =
        new DatabaseSetup(
            new Script(this::answer),
            Clusters.setup(Clusters.A),
            Clusters::now,
            Instant::now,
            new Random(1),
            journal::diagnosis,
            new KeptMark(),
            new KeptPositions(),
            KeeperLink.NONE);
    this.reader = kit.createTestProbe();
    this.voter =
        kit.spawn(
            DatabaseActor.create(
                setup,
                new DatabasePorts(envelope -> {}, view, new Milestones(InstantSource.system()))));
  }

  private synchronized Answer answer(VoterInput input) {
    deepest = Math.max(deepest, StackWalker.getInstance().<Long>walk(Stream::count));
    boolean stores = input instanceof VoterInput.Received && !toStore.isEmpty();
    return stores ? new Answer(toStore.removeFirst(), List.of(), List.of()) : Answer.NOTHING;
  }

  /**
   * Stores the events in one write. It waits periodically, so that the voter's stash does not
   * overflow.
   */
  void store(List<JournalEvent> events) {
    stores++;
    if (stores % STORES_AT_ONCE == 0) {
      state();
    }
    synchronized (this) {
      toStore.add(events);
    }
    hear();
  }

  /** Sends the voter an arbitrary message. */
  void hear() {
    Message any = new Message.HandOver(dev.regent.protocol.Term.ZERO);
    Envelope envelope =
        new Envelope(Clusters.ORDERS, Optional.empty(), Clusters.B, Clusters.A, any);
    voter.tell(new DatabaseCommand.Input(new VoterInput.Received(envelope)));
  }

  /** Returns the state after all earlier events have been stored. */
  VoterState state() {
    voter.tell(new DatabaseCommand.GetState(reader.ref()));
    var snapshot = reader.receiveMessage(Duration.ofSeconds(60));
    if (snapshot instanceof VoterView.Snapshot.Up(var state)) {
      return state;
    }
    throw new AssertionError(snapshot.toString());
  }

  /** Waits until the voter answers. Earlier messages may have been dropped. */
  void awaitAnswer() {
    reader.awaitAssert(
        Duration.ofSeconds(30),
        Duration.ofMillis(100),
        () -> {
          voter.tell(new DatabaseCommand.GetState(reader.ref()));
          return reader.receiveMessage(Duration.ofSeconds(1));
        });
  }

  /** Returns the greatest stack depth at which the voter made a decision. */
  synchronized long deepest() {
    return deepest;
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
  }
}
