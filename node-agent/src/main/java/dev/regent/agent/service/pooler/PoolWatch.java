package dev.regent.agent.service.pooler;

import dev.regent.agent.service.pooler.budget.Pool;
import dev.regent.agent.service.pooler.budget.PoolLimits;
import dev.regent.agent.service.pooler.budget.Share;
import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.protocol.pooler.PoolerReport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToIntFunction;

/**
 * Watches the PgBouncer process that serves one of the pooler's ports. All ports of a machine
 * together may open a limited number of server connections (the {@link Share}), and one port's part
 * of that number is its <em>allowance</em>. This class keeps the process's pools within the
 * allowance. It also notices when the process cannot log in to the server.
 *
 * <p>A <em>reading</em> is one run of SHOW POOLS. A <em>lookup</em> is the query with which
 * PgBouncer fetches a client's password verifier from the server. A <em>probe</em> is a test login
 * that causes a lookup.
 */
final class PoolWatch {
  private static final Duration WHILE_OVERCOMMITTED = Duration.ofMillis(5);
  private static final Duration WITH_CLIENTS = Duration.ofMillis(90);
  private static final Duration WITHOUT_CLIENTS = Duration.ofMillis(290);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);
  private static final Duration CALM_PROBE_INTERVAL = Duration.ofMinutes(1);
  private static final int PROBES_BEFORE_FAILURE = 3;

  /**
   * The pause after a reading is at least this many times as long as the reading took, so that a
   * long list of pools is read less often.
   */
  private static final int REST_PER_READING = 4;

  private final PortFiles files;
  private final ToIntFunction<PoolerPort> serversInUse;
  private PoolerReport.Load load = PoolerReport.Load.NONE;
  private long nextReading = System.nanoTime();
  private long nextProbe = System.nanoTime();
  private AtomicBoolean probeSucceeded = new AtomicBoolean();
  private boolean hasLoggedIn;
  private boolean isOvercommitted;
  private boolean isUseless;
  private boolean expectsStop;
  private int probes;
  private volatile boolean isFailing;
  private volatile String lastAnswer = "no answer";

  /** {@code serversInUse} returns how many server connections a port of this machine has. */
  PoolWatch(PortFiles files, ToIntFunction<PoolerPort> serversInUse) {
    this.files = files;
    this.serversInUse = serversInUse;
  }

  PoolerReport.Load load() {
    return load;
  }

  /**
   * Returns whether the pools could together exceed the port's allowance if all grew to their
   * limit. The next reading is then urgent.
   */
  boolean isOvercommitted() {
    return isOvercommitted;
  }

  /** Returns whether a login to the server has been seen, and logins have not failed since. */
  boolean logsIn() {
    return hasLoggedIn && !isFailing;
  }

  /** Returns whether logins to the server fail, and no earlier connection is left either. */
  boolean isUseless() {
    return isUseless;
  }

  /** Returns what a client is told while logins fail. Any thread may call this. */
  Optional<String> loginFailure() {
    return isFailing ? Optional.of(lastAnswer) : Optional.empty();
  }

  /** Discards what the probes found under the previous configuration, and tests a login soon. */
  void reconfigured() {
    probeSucceeded = new AtomicBoolean();
    probeSoon();
  }

  /**
   * Tests a login soon, unless PgBouncer first succeeds in looking up a real client's password
   * verifier.
   */
  private void probeSoon() {
    long now = System.nanoTime();
    nextProbe = now + Math.min(nextProbe - now, PROBE_INTERVAL.toNanos());
  }

  /**
   * Notes whether the server is about to stop. If so, the next readings make PgBouncer close its
   * idle connections.
   */
  void expectStop(boolean expected) {
    expectsStop = expected;
  }

  void checkIfDue(PgBouncerProcess pgbouncer, PortSettings settings) throws IOException {
    if (System.nanoTime() - nextReading >= 0) {
      check(pgbouncer, settings);
    }
  }

  void check(PgBouncerProcess pgbouncer, PortSettings settings) throws IOException {
    long start = System.nanoTime();
    List<Pool> pools = pgbouncer.pools(settings.logins().role());
    Share share = settings.share();
    int allowance = share.allowance(files.kind(), serversInUse);
    PoolLimits limits = PoolLimits.of(files.kind(), pools, allowance, share.poolSize());
    pgbouncer.set(expectsStop ? limits.settingsBeforeStop() : limits.settings());
    load =
        new PoolerReport.Load(
            pools.stream().mapToInt(Pool::clients).sum(),
            pools.stream().mapToInt(Pool::waiting).sum(),
            pools.stream().mapToLong(Pool::longestWaitMillis).max().orElse(0),
            pools.stream().mapToInt(Pool::servers).sum());
    if (!pgbouncer.isPaused()) {
      checkLogins(pools, limits.pressure() != PoolLimits.Pressure.NONE);
    }
    isUseless = isFailing && !pgbouncer.isPaused() && pools.stream().noneMatch(Pool::isConnected);
    long end = System.nanoTime();
    isOvercommitted = !pgbouncer.isPaused() && limits.isOvercommitted(pools, allowance);
    // Keep the short interval while the pools are held below their full size, even without clients.
    // The connections that departed clients left behind can fill the allowance, and only a later
    // reading lifts the limit once they have closed.
    boolean limitsGrowth = limits.growthLimit() < share.poolSize();
    Duration usual = load.clients() > 0 || limitsGrowth ? WITH_CLIENTS : WITHOUT_CLIENTS;
    Duration interval = isOvercommitted ? WHILE_OVERCOMMITTED : usual;
    nextReading = end + Math.max(interval.toNanos(), rest(end - start));
  }

  /**
   * Returns the pause after a reading. It is capped, because a reading also takes long if the
   * daemon was frozen during it.
   */
  private static long rest(long readingNanos) {
    return Math.min(readingNanos * REST_PER_READING, PROBE_INTERVAL.toNanos());
  }

  /**
   * Tracks whether PgBouncer can log in to the server, and starts a probe when one is due. Every
   * client login needs a lookup, and lookups have a pool of their own, so a server connection in
   * that pool proves that logins work. If connections are scarce, that pool may still be waiting
   * for one, so a connection in any pool counts as proof.
   */
  private void checkLogins(List<Pool> pools, boolean isCrowded) {
    long now = System.nanoTime();
    if (probeSucceeded.getAndSet(false)
        || pools.stream().anyMatch(one -> one.isConnected() && (one.forLookups() || isCrowded))) {
      hasLoggedIn = true;
      isFailing = false;
      probes = 0;
      nextProbe = now + CALM_PROBE_INTERVAL.toNanos();
    } else if (now - nextProbe >= 0) {
      isFailing = probes++ >= PROBES_BEFORE_FAILURE;
      nextProbe = now + PROBE_INTERVAL.toNanos();
      AtomicBoolean succeeded = probeSucceeded;
      Thread.startVirtualThread(() -> probe(succeeded));
    } else if (pools.stream().anyMatch(Pool::forLookups)) {
      probeSoon();
    }
  }

  /**
   * Tests a lookup with an unknown role. The answer "no such user" proves that the lookup reached
   * the server. SHOW POOLS cannot show that success, because PgBouncer closes the connection of a
   * lookup that finds no role.
   */
  private void probe(AtomicBoolean succeeded) {
    Optional<String> answer = Console.provokeLookup(files.files(), files.socket());
    if (answer.equals(Optional.of("no such user"))) {
      succeeded.set(true);
    } else {
      answer.ifPresent(why -> lastAnswer = why);
    }
  }
}
