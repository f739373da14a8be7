package dev.regent.agent.tool.disaster;

import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.postgres.layout.DataLocation;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.client.GuardStopper;
import dev.regent.agent.linux.process.Ports;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.controller.journal.StoredReplica;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.ledger.SoleVoter;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.state.DatabaseState;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * The data node that is left when a majority of the voters is permanently lost (L9).
 *
 * <p><b>Guarantees.</b> {@link #recover} deletes nothing, and changes the ledger in a single
 * transaction on this node's journal. It can be repeated after an interruption.
 */
public final class Survivor {

  private final LocalServer server;
  private final StoredReplica stored;
  private final DataDirectory directory;
  private final Entry last;

  private Survivor(LocalServer server, StoredReplica stored, Entry last) throws Refused {
    PostgresSettings settings = server.engine();
    this.server = server;
    this.stored = stored;
    this.directory = new DataDirectory(settings, Layout.of(settings), settings.files());
    this.last = last;
  }

  /** Reads the node's journal, whether or not its daemon is running. */
  public static Survivor of(LocalServer configured) throws Refused, IOException {
    LocalSettings local = configured.settings().local();
    var stored = new StoredReplica(local.journal(), configured.database().name(), local.self());
    Entry last =
        stored
            .read()
            .accepted()
            .orElseThrow(() ->
                new Refused("this node has no ledger; see docs/operations/disaster-recovery.md"));
    return new Survivor(
        new LocalServer(
            configured.settings(), configured.database(), DataLocation.of(configured.postgres())),
        stored,
        last);
  }

  public NodeId name() {
    return stored.voter();
  }

  /** The state in the last ledger entry that reached this node. */
  public DatabaseState state() {
    return last.state();
  }

  /** Returns whether this node is the only voter, as it is after a recovery. */
  public boolean isOnlyVoter() {
    return state().voters().nodes().equals(List.of(name()));
  }

  /** Returns all other nodes, in the order of their names. */
  public List<NodeId> others() {
    return otherMembers().stream().map(Member::node).toList();
  }

  private List<Member> otherMembers() {
    return state().members().orElseGet(this::configured).stream()
        .filter(member -> !member.node().equals(name()))
        .toList();
  }

  private List<Member> configured() {
    return server.settings().cluster().members(server.database());
  }

  /**
   * Refuses a recovery if another node still accepts connections, if the cluster has a second site,
   * if this node was removed, if a restore may have replaced its data directory, or if that
   * directory is not complete.
   */
  public void requireFit() throws Refused, IOException {
    if (state().site().isPresent() || server.database().site().isPresent()) {
      throw new Refused(
          "this cluster has a second site; run regent failover --accept-data-loss there instead"
              + " (docs/second-site.md)");
    }
    if (state().members().isPresent() && state().member(name()).isEmpty()) {
      throw new Refused("this node was removed from the cluster; run the command on a member");
    }
    if (state()
        .restore()
        .filter(Restore::mayBeInPlace)
        .map(Restore::node)
        .equals(Optional.of(name()))) {
      throw new Refused(
          "a restore was replacing this node's data directory; use another data node, or regent"
              + " setup --from-backup");
    }
    requireData();
    for (Member other : otherMembers()) {
      requireSilent(other.node(), "Regent", other.http());
      if (other.copy().isPresent()) {
        requireSilent(other.node(), "PostgreSQL", other.copy().get().endpoint());
      }
    }
  }

  private void requireData() throws Refused, IOException {
    Path data = directory.layout().data();
    Optional<SystemId> found = ControlFile.systemIdOf(directory.files(), data);
    if (found.isEmpty() || !found.equals(state().systemId()) || !directory.isIntact()) {
      throw new Refused(
          ("%s does not hold a complete copy of %s; check that its volume is mounted, or use"
                  + " another data node or regent setup --from-backup")
              .formatted(data, stored.database()));
    }
  }

  private static void requireSilent(NodeId node, String service, Endpoint at) throws Refused {
    if (Ports.isListening(at)) {
      throw new Refused(
          ("%s on node %s still accepts connections at %s; check regent status, and shut that"
                  + " machine down if the cluster really has no majority")
              .formatted(service, node, at));
    }
  }

  /** Explains, in sentences, which transactions this node may lack. */
  public List<String> possibleLoss() throws IOException {
    return List.of(
        "The last ledger entry on %s is from %s. %s"
            .formatted(name(), seconds(last.at()), role(state(), name())),
        "It last wrote WAL at %s. Every transaction that another node committed later is lost."
            .formatted(seconds(lastWalWrite())));
  }

  /**
   * Returns a sentence on whether the node has all transactions up to its last WAL, which depends
   * on its last known role.
   */
  static String role(DatabaseState state, NodeId node) {
    if (state.isLastPromoted(node)) {
      return "It was the primary, so it has every transaction up to then.";
    }
    if (state.witnessWal().isPresent()) {
      return "The witness may have confirmed commits in its place, so it may lack "
          + "transactions from before then.";
    }
    SyncSet sync = state.sync();
    return state.isSynchronous() && sync.contains(node) && sync.answersNeeded() == 1
        ? "It was a synchronous standby, so it has every transaction acknowledged up to then."
        : "Commits did not have to wait for it, so it may lack transactions from before then.";
  }

  private Instant lastWalWrite() throws IOException {
    Instant newest = Instant.EPOCH;
    for (Path file : directory.files().list(directory.layout().wal())) {
      if (file.getFileName().toString().matches("[0-9A-F]{24}")) {
        Instant modified = directory.files().modified(file);
        newest = modified.isAfter(newest) ? modified : newest;
      }
    }
    return newest;
  }

  private static Instant seconds(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS);
  }

  /** Makes this node the only member of the cluster. Its daemon must be stopped. */
  public void recover(String by) throws Refused, IOException {
    if (server.isServed()) {
      throw new Refused("this node's daemon is running; stop it, and run the command again");
    }
    // Stop the guard, so that the next daemon starts PostgreSQL in recovery, under a new guard
    // session that has obeyed no earlier instruction.
    GuardStopper.stop(server.guard());
    new GuardFiles(server.guard()).storePaused(false);
    stored.append(replica -> SoleVoter.of(replica, event(replica, by), Instant.now()));
  }

  private LedgerEvent.ClusterRecovered event(Replica replica, String by) {
    DatabaseState state = replica.state().orElseThrow();
    Member self =
        configured().stream().filter(one -> one.node().equals(name())).findFirst().orElseThrow();
    return new LedgerEvent.ClusterRecovered(
        state.formation().successor(new SecureRandom().nextInt()),
        state.voters().of(name()).filter(replica.signature()::isSame).orElse(replica.signature()),
        self.voting(true),
        others(),
        by);
  }
}
