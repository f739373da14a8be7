package dev.regent.agent.guard.core;

import dev.regent.agent.guard.core.renewal.Renewal;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import java.util.Optional;

/**
 * The complete state of a guard. Only {@code paused} and the session's counter are persisted. The
 * rest, such as the deadline and the dead tokens, may be lost when the guard exits, because the
 * next session starts by killing every process of the data directory (H3).
 *
 * @param daemon the connection of the daemon that is being served
 * @param obeyed the revision of the last Instruction obeyed in this session (L5)
 * @param paused whether a pause is committed, during which nothing is armed or killed (H6)
 * @param vip the state of the VIP
 * @param watchdog the state of the kernel watchdog (H4)
 * @param renewal the guard's own renewal of the armed token (G4)
 */
public record GuardState(
    Session session,
    Optional<Long> daemon,
    Revision obeyed,
    KnownTokens rights,
    ServerProcess server,
    RunningOperations work,
    boolean paused,
    VipState vip,
    Watchdog watchdog,
    Optional<Renewal> renewal) {

  public GuardState {
    Invariants.require(!paused || rights.armed().isEmpty(), "a paused guard is disarmed (H6)");
  }

  /**
   * Returns the state of a new session.
   *
   * @param paused the flag as stored on disk
   * @param vip UNWANTED if a VIP is configured, because an earlier guard may have left it behind
   */
  public static GuardState begin(Session session, boolean paused, VipState vip, Watchdog watchdog) {
    return new GuardState(
        session,
        Optional.empty(),
        Revision.NONE,
        KnownTokens.NONE,
        new ServerProcess.None(),
        RunningOperations.IDLE,
        paused,
        vip,
        watchdog,
        Optional.empty());
  }

  /** Returns the latest time at which the guard must be woken. */
  public Optional<MonotonicTime> wakeAt() {
    boolean looks = isWatching() && !work.scanning() && work.kills() == 0;
    Optional<MonotonicTime> deadline = rights.armed().map(Armed::deadline);
    Optional<MonotonicTime> scan = looks ? Optional.of(work.nextScan()) : Optional.empty();
    Optional<MonotonicTime> feed = rights.armed().flatMap(watchdog::wakeAt);
    return earlier(earlier(deadline, scan), earlier(feed, renewal.map(Renewal::nextRound)));
  }

  private static Optional<MonotonicTime> earlier(
      Optional<MonotonicTime> one, Optional<MonotonicTime> other) {
    return one.isPresent() && other.isPresent()
        ? Optional.of(MonotonicTime.min(one.get(), other.get()))
        : one.or(() -> other);
  }

  /** Returns whether the guard must make sure that no server is writable. */
  boolean isWatching() {
    return !paused && (rights.armed().isEmpty() || rights.isCondemned());
  }

  GuardState withDaemon(Optional<Long> connection) {
    return new GuardState(
        session, connection, obeyed, rights, server, work, paused, vip, watchdog, renewal);
  }

  GuardState withObeyed(Revision revision) {
    return new GuardState(
        session, daemon, revision, rights, server, work, paused, vip, watchdog, renewal);
  }

  /** Arms the guard with an accepted token. From now on, a server may be writable. */
  GuardState arm(Armed offered) {
    return withRights(rights.arm(offered)).withWatchdog(watchdog.withHarmless(false));
  }

  GuardState withRights(KnownTokens changed) {
    return new GuardState(
        session, daemon, obeyed, changed, server, work.nextEpoch(), paused, vip, watchdog, renewal);
  }

  /**
   * Returns the state with another server process. Unless that server is promoted, it no longer
   * counts as open to clients. Without a daemon, the guard keeps renewing the lease only for an
   * open server (G4), so an exit or a new start of the server lets the lease expire in that case.
   */
  GuardState withServer(ServerProcess changed) {
    Optional<Renewal> kept =
        changed instanceof ServerProcess.Promoted ? renewal : renewal.map(Renewal::closed);
    return new GuardState(
        session, daemon, obeyed, rights, changed, work.nextEpoch(), paused, vip, watchdog, kept);
  }

  GuardState withRenewal(Optional<Renewal> changed) {
    return new GuardState(
        session, daemon, obeyed, rights, server, work, paused, vip, watchdog, changed);
  }

  GuardState withWork(RunningOperations changed) {
    return new GuardState(
        session, daemon, obeyed, rights, server, changed, paused, vip, watchdog, renewal);
  }

  GuardState withPaused(boolean is) {
    return new GuardState(
        session, daemon, obeyed, rights, server, work.nextEpoch(), is, vip, watchdog, renewal);
  }

  GuardState withVip(VipState is) {
    return new GuardState(
        session, daemon, obeyed, rights, server, work, paused, is, watchdog, renewal);
  }

  GuardState withWatchdog(Watchdog changed) {
    return new GuardState(
        session, daemon, obeyed, rights, server, work, paused, vip, changed, renewal);
  }
}
