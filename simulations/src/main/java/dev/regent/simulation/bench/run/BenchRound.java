package dev.regent.simulation.bench.run;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.report.FaultUnderLoad;
import dev.regent.simulation.bench.report.RunOutcome;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.load.Loads;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.PeriodicTask;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.StallDetector;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import dev.regent.simulation.harness.probes.ClientDatabase;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.DualWrites;
import dev.regent.simulation.harness.probes.Outage;
import dev.regent.simulation.harness.probes.Probes;
import dev.regent.simulation.harness.probes.Rows;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One round of the benchmark: it injects one fault into a ready system, while clients that write
 * rows measure the effect. The procedure is the same for every system. It relies on the system's
 * own status only for {@link Contender#missing} before the fault.
 */
public final class BenchRound {
  private static final Duration BEAT = Duration.ofMillis(20);
  private static final Duration CALM_LIMIT = Duration.ofMinutes(5);
  private static final Duration SERVICE_LIMIT = Duration.ofMinutes(2);

  /**
   * How long the system may take to become redundant again. It is long because a base backup may
   * have to wait for a spread checkpoint.
   */
  private static final Duration REDUNDANCY_LIMIT = Duration.ofMinutes(5);

  /**
   * The wait after a fault before the client's writes count as a sign of recovery. Within this
   * time, a session that was just killed may still deliver a response.
   */
  private static final Duration SETTLED = Duration.ofSeconds(1);

  private static final int NOT_CHECKED = -1;

  private final RolesBeforeFault situation;
  private final BenchFault trouble;
  private final Load load;
  private final Duration clientTimeout;
  private final AcknowledgedRows promised;
  private final List<String> problems = new ArrayList<>();
  private volatile boolean isHealed;

  private BenchRound(RolesBeforeFault situation, Plan plan, AcknowledgedRows promised) {
    this.promised = promised;
    this.situation = situation;
    this.trouble = plan.trouble();
    this.load = plan.load();
    this.clientTimeout = plan.level().clientTimeout();
  }

  /**
   * The parameters of a round.
   *
   * @param number the round's number. It must not be used twice with the same database, because the
   *     IDs of the clients, which identify their rows, are derived from it.
   */
  record Plan(BenchFault trouble, Load load, Level level, int number) {}

  /**
   * The result of a round.
   *
   * @param healed when the repair of the fault began
   */
  public record Result(
      RunOutcome.Measured measured,
      List<String> problems,
      MonotonicTime struck,
      MonotonicTime healed) {}

  /**
   * Runs a round to its end.
   *
   * @throws DrillFailed if it could not begin, in which case no fault was injected
   */
  static Result run(LabHosts stage, Contender contender, Plan plan) {
    awaitCalm(contender);
    IdleCheck.await();
    return new BenchRound(RolesBeforeFault.of(stage, contender), plan, new AcknowledgedRows())
        .run(plan.number(), REDUNDANCY_LIMIT);
  }

  /**
   * Runs a round without first waiting for the system to be ready and idle, while the caller keeps
   * the system under load.
   *
   * @param promised the rows that were acknowledged in earlier rounds. This round adds its own, and
   *     counts how many of them all are missing at its end.
   */
  static Result runUnderLoad(
      RolesBeforeFault roles, Plan plan, AcknowledgedRows promised, Duration redundancyLimit) {
    return new BenchRound(roles, plan, promised).run(plan.number(), redundancyLimit);
  }

  /** Injects one fault into a system with its default timings. */
  public static Result run(LabHosts stage, Contender contender, FaultUnderLoad strike, int number) {
    Load load = Loads.named(strike.load()).orElseThrow();
    return run(
        stage, contender, new Plan(BenchFaults.named(strike.fault()), load, Level.DEFAULT, number));
  }

  /** Waits until PostgreSQL is redundant and the system reports that it is ready. */
  static void awaitCalm(Contender contender) {
    try (RedundancyWatch watch =
        RedundancyWatch.start(new PairRedundancy(contender, () -> false))) {
      if (watch.await(CALM_LIMIT).isEmpty()) {
        throw new DrillFailed("not redundant before the fault: " + watch.missing());
      }
    }
    if (!Await.holds(CALM_LIMIT, () -> contender.missing().isEmpty())) {
      throw new DrillFailed("not ready before the fault: " + contender.missing().orElse(""));
    }
  }

  private Result run(int number, Duration redundancyLimit) {
    BenchFault.Ready ready = prepare();
    StallDetector standstill = new StallDetector();
    try (Probes probes = started(ready, () -> Probes.start(places(), number, clientTimeout));
        Load.Running running = started(ready, () -> load.begin(situation.loadPlace()));
        PeriodicTask _ =
            PeriodicTask.start("standstill", StallDetector.BEAT, Thread::new, standstill);
        RedundancyWatch watch =
            RedundancyWatch.start(
                new PairRedundancy(
                    situation.contender(), () -> trouble.lasts().isZero() && !isHealed))) {

      MonotonicTime struck = ProbeClock.now();
      MonotonicTime healed = strike(ready, probes, struck);
      running.stop();
      Optional<MonotonicTime> redundant = watch.await(redundancyLimit);
      if (redundant.isEmpty()) {
        problems.add("not redundant again: " + watch.missing());
      }
      Span span = new Span(struck, healed, ProbeClock.now());
      probes.stop();
      return result(probes, span, redundant, standstill.longest());
    }
  }

  private BenchFault.Ready prepare() {
    try {
      ClientDatabase.makeLoginsCheap(situation.primary(), situation.contender().client());
      return trouble.preparation().of(situation);
    } catch (SQLException failed) {
      throw new DrillFailed("cannot prepare %s: %s".formatted(trouble.name(), failed), failed);
    }
  }

  /** Each writer inserts a row every 20 ms. */
  private Probes.Places places() {
    LabHosts stage = situation.stage();
    Contender contender = situation.contender();
    return new Probes.Places(
        contender.servers(), contender.client(), stage.clientThreads(), stage::threads, BEAT);
  }

  /**
   * Starts the measuring clients or the background load, and undoes the fault's preparation if that
   * fails.
   */
  private <T> T started(BenchFault.Ready ready, Beginning<T> beginning) {
    try {
      return beginning.begin();
    } catch (SQLException failed) {
      heal(ready);
      throw new DrillFailed("the load cannot begin: " + failed.getMessage(), failed);
    } catch (DrillFailed failed) {
      heal(ready);
      throw failed;
    }
  }

  private interface Beginning<T> {
    T begin() throws SQLException;
  }

  /** Injects and repairs the fault, and returns the time at which the repair began. */
  private MonotonicTime strike(BenchFault.Ready ready, Probes probes, MonotonicTime struck) {
    try {
      ready.strike();
      boolean isLasting = !trouble.lasts().isZero();
      Duration least = isLasting ? trouble.lasts() : SETTLED;
      Await.holds(least, () -> ProbeClock.now().isAtLeast(struck.plus(least)));
      if (!isLasting) {
        awaitWrites(probes);
      }
    } catch (SQLException | DrillFailed failed) {
      problems.add(failed.getMessage());
    }
    MonotonicTime healed = ProbeClock.now();
    heal(ready);
    isHealed = true;
    awaitWrites(probes);
    return healed;
  }

  private void awaitWrites(Probes probes) {
    MonotonicTime since = ProbeClock.now();
    if (!Await.holds(SERVICE_LIMIT, () -> probes.hasWritten(since, Optional.empty()))) {
      problems.add("the client could not write for %d s".formatted(SERVICE_LIMIT.toSeconds()));
    }
  }

  private void heal(BenchFault.Ready ready) {
    try {
      ready.heal();
    } catch (SQLException | DrillFailed failed) {
      problems.add("healing: " + failed.getMessage());
    }
  }

  private record Span(MonotonicTime struck, MonotonicTime healed, MonotonicTime end) {}

  private Result result(
      Probes probes, Span span, Optional<MonotonicTime> redundant, Duration standstill) {
    List<Commit> all = probes.acknowledged();
    List<Server> primaries = RolesBeforeFault.awaitPrimaries(situation.contender());
    if (primaries.size() != 1) {
      problems.add("%d servers are primaries at the end".formatted(primaries.size()));
    }
    RunOutcome.Measured measured =
        new RunOutcome.Measured(
            Outage.longest(probes.clientCommits().acknowledged(), span.struck(), span.end())
                .toMillis(),
            DualWrites.proven(all).toMillis(),
            primaries.stream().findFirst().map(primary -> lost(primary, all)).orElse(NOT_CHECKED),
            all.size(),
            redundant.map(since -> Math.max(0, since.since(span.struck()).toMillis())),
            situation.primaryNode().name(),
            primaries.stream().findFirst().map(server -> server.node().name()).orElse("none"),
            standstill.toMillis());
    return new Result(measured, problems, span.struck(), span.healed());
  }

  private int lost(Server primary, List<Commit> all) {
    promised.add(all);
    try {
      return promised.missingIn(Rows.of(primary, situation.contender().client()));
    } catch (SQLException failed) {
      problems.add("the rows could not be looked for: " + failed.getMessage());
      return NOT_CHECKED;
    }
  }
}
