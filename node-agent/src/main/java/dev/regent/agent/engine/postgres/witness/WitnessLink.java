package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.witness.store.StoreClient;
import dev.regent.agent.linux.process.Failure;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.wal.AcknowledgedWal;
import dev.regent.protocol.witness.RelayReport;
import dev.regent.protocol.witness.WitnessPlan;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a data node to a witness that keeps WAL. A primary sends its WAL to the witness's WAL
 * store ({@link Relay}), and a standby probes that store or fetches from it. This class does
 * nothing until the coordinator's Instruction names such a witness in a {@link WitnessOrder}.
 */
public final class WitnessLink {
  private static final Logger LOG = LoggerFactory.getLogger(WitnessLink.class);

  private final ServerContext server;
  private final Runnable changed;
  private final StoreKeys keys;
  private final EarlyLogin login;
  private volatile Optional<MemberTls> tls = Optional.empty();
  private volatile Optional<Relay> relay = Optional.empty();
  private Optional<StoreProbe> probe = Optional.empty();
  private Optional<WitnessOrder> ordered = Optional.empty();
  private Predicate<WitnessPlan> isAllowed = _ -> true;

  public WitnessLink(ServerContext server, Runnable changed) {
    this.server = server;
    this.changed = changed;
    this.keys = new StoreKeys(server);
    this.login = new EarlyLogin(server.sessions());
  }

  /**
   * Sets this node's TLS credentials. In a secured cluster, this must be called before {@link
   * #obey}.
   */
  public void secure(MemberTls own) {
    tls = Optional.of(own);
  }

  /**
   * Sets the condition that a witness must meet to receive WAL, and stops a running relay whose
   * witness does not meet it. The daemon uses this to send WAL only to a witness that a signed
   * order names (W3).
   */
  public synchronized void relayOnlyIf(Predicate<WitnessPlan> condition) {
    isAllowed = condition;
    obey(ordered);
  }

  public synchronized void obey(Optional<WitnessOrder> told) {
    ordered = told;
    Optional<WitnessOrder> order = told.filter(one -> isAllowed.test(one.plan()));
    Optional<WitnessOrder> relaying = order.filter(one -> one.relay().isPresent());
    server.peers().relayTo(relaying.map(one -> one.plan().node()));
    Optional<StoreClient> prepared =
        probe
            .filter(one -> relaying.map(WitnessOrder::endpoint).equals(Optional.of(one.endpoint())))
            .flatMap(StoreProbe::takeConnection);
    Optional<WitnessOrder> probing = order.filter(_ -> relaying.isEmpty());
    if (!probing.map(WitnessOrder::endpoint).equals(probe.map(StoreProbe::endpoint))) {
      probe.ifPresent(StoreProbe::close);
      probe = probing.map(one -> StoreProbe.start(server.warnings(), this, one));
    }
    if (relay.isEmpty() || relaying.isEmpty() || !relay.get().follow(relaying.get())) {
      relay.ifPresent(Relay::close);
      relay = relaying.map(one -> Relay.start(server, this, one, prepared));
    }
  }

  /**
   * Keeps the relay from resting, so that the next primary finds little WAL missing in the store.
   */
  public void holdAwake(boolean isHeld) {
    relay.ifPresent(one -> one.rest().holdAwake(isHeld));
  }

  /** Prepares the relay that follows a promotion, if a witness keeps WAL. Never blocks. */
  public synchronized void expectPromotion() {
    probe.ifPresent(_ -> login.begin());
  }

  public Optional<RelayReport> report() {
    return relay.map(Relay::report);
  }

  /**
   * Fetches and replays the WAL that only the witness has. An I/O failure is retried, because the
   * witness may come back or be repaired.
   */
  public void fetch(Job.FetchWal job, Starter starter, AcknowledgedWal acknowledged)
      throws JobFailed {
    try (var store = new StoreConnection(this, job.witness())) {
      new WalFetch(server, store, starter, acknowledged).run(job, keys);
    } catch (IOException failed) {
      throw JobFailed.retry(
          ProblemCode.WITNESS_FETCH,
          "cannot get the newest commits from the witness %s: %s"
              .formatted(job.witness().plan().node(), Failure.describe(failed)));
    }
  }

  StoreClient connect(WitnessOrder order) throws IOException {
    StoreClient client =
        StoreClient.connect(
            order.endpoint(),
            server.settings().database(),
            tls.map(own -> own.socketsTo(order.plan().node())));
    tls.ifPresent(own -> own.watch(client, order.plan().node()));
    return client;
  }

  static void disconnect(StoreClient client) {
    try {
      client.close();
    } catch (IOException failed) {
      LOG.warn("Could not close the connection to the witness: {}", failed.getMessage());
    }
  }

  SqlSession session(NodeId witness) throws JobFailed {
    return WalStream.prepare(login.session(), witness);
  }

  StoreKeys keys() {
    return keys;
  }

  void changed() {
    changed.run();
  }
}
