package dev.regent.simulation.lab.trial;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.DualWrites;
import dev.regent.simulation.harness.probes.Outage;
import dev.regent.simulation.harness.probes.Probes;
import dev.regent.simulation.scenario.Times;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Moves the primary between two sites and cuts their link, while clients try to write to every
 * server of both (X1 to X4). After each step, all four servers must have every acknowledged row,
 * except those lost in a forced failover.
 */
public final class SitesTrial {
  /**
   * How long the link stays cut. This is several times longer than a cluster takes to replace its
   * own silent primary.
   */
  private static final Duration CUT = Duration.ofSeconds(20);

  private static final Pattern LOSS = Pattern.compile("wrote after TL\\d+ (\\S+) is lost");
  private static final String ANY_FILE = "PG_VERSION";
  private static final String ROW = "| %-44s | %-14s | %s |%n";

  private final TwoSites sites;
  private final SiteCluster first;
  private final SiteCluster second;
  private final Screen screen;
  private final AcknowledgedRows promised = new AcknowledgedRows();
  private final List<String> table = new ArrayList<>();

  private SitesTrial(TwoSites sites, Screen screen) {
    this.sites = sites;
    this.first = sites.first();
    this.second = sites.second();
    this.screen = screen;
  }

  /**
   * The result of a step.
   *
   * @param forcedAfter after a forced failover, the time from which rows that the first site
   *     acknowledged may be lost; otherwise empty
   */
  private record Seen(String text, Optional<MonotonicTime> forcedAfter) {
    Seen(String text) {
      this(text, Optional.empty());
    }
  }

  /**
   * What the first site wrote while the link was cut.
   *
   * @param arrived a time before the cut; every row that the first site had acknowledged by then
   *     has reached the second site
   * @param file the file of a table that only the first site has
   */
  private record Apart(MonotonicTime arrived, String file) {}

  /** Runs the trial, prints each step's effect on clients, and returns an exit code. */
  public static int run(LabHosts stage, Screen screen) {
    SitesTrial trial = new SitesTrial(TwoSites.plan(stage, screen), screen);
    try {
      trial.playAll();
      trial.print(trial.promised.count() + " acknowledged rows are on all four servers");
      return ExitCodes.OK;
    } catch (DrillFailed failed) {
      trial.print("FAILED: " + failed.what());
      stage.keepFiles();
      screen.say("the files are kept; logs: %s/{,second/}*/log/".formatted(stage.place().root()));
      return ExitCodes.FAILED;
    }
  }

  private void print(String verdict) {
    screen.print(ROW.formatted("step", "without writes", "seen") + "|---|---|---|\n");
    screen.print(String.join("", table) + "\n" + verdict + "\n");
  }

  private void playAll() {
    screen.say("setting up two sites: a, b, w and c, d, v");
    sites.start();
    step("pgbench", first, _ -> new Seen("lag at most " + Times.text(sites.lagUnderLoad())));
    step("link cut for " + Times.text(CUT), first, this::cutBriefly);
    step("link cut beyond max_slot_wal_keep_size", first, this::cutForLong);
    step("planned move", second, _ -> moveTo(second));
    step("failover within the second site", second, _ -> failOver());
    step("planned move back", first, _ -> moveTo(first));
    step("link cut as a move begins", first, this::abortMove);
    step("move to a site whose daemons hang", first, _ -> takeBack());
    step("forced move, the first site without power", second, this::forceWhileDown);
    step("return", first, _ -> moveTo(first));
    step("forced move, only the link cut", second, this::forceWhileServing);
    step("return", first, _ -> moveTo(first));
  }

  /** Runs a step under load. Afterwards {@code active} must serve and the other site follow. */
  private void step(String name, SiteCluster active, Function<Probes, Seen> play) {
    screen.say(name);
    try (Probes probes = sites.probes(table.size())) {
      MonotonicTime begun = ProbeClock.now();
      Seen seen = play.apply(probes);
      awaitWrites(probes, active);
      sites.other(active).awaitFollowing(active);
      RedundancyWatch.awaitCalm(active.cluster(), SiteCluster.LIMIT);
      Duration outage =
          Outage.longest(probes.clientCommits().acknowledged(), begun, ProbeClock.now());
      probes.stop();
      String lost = promise(probes.acknowledged(), seen.forcedAfter());
      table.add(ROW.formatted(name, Times.text(outage), seen.text() + lost));
    }
    checkAtRest(active, sites.other(active));
  }

  /**
   * Checks that no two servers accepted writes at once, which after a forced failover is required
   * only within each site. It then records the rows that must survive, and returns a remark on how
   * many rows a forced failover has lost.
   */
  private String promise(List<Commit> all, Optional<MonotonicTime> forcedAfter) {
    for (SiteCluster site : sites.both()) {
      List<Commit> exclusive = forcedAfter.isPresent() ? site.own(all) : all;
      require(DualWrites.proven(exclusive).isZero(), "two servers took writes at once");
    }
    if (forcedAfter.isEmpty()) {
      promised.add(all);
      return "";
    }
    promised.add(second.own(all));
    promised.add(
        all.stream().filter(one -> one.acknowledged().isBefore(forcedAfter.get())).toList());
    AcknowledgedRows old = new AcknowledgedRows();
    old.add(first.own(all));
    return "; %d rows given up".formatted(old.missingIn(second.rows(second.primary())));
  }

  private void checkAtRest(SiteCluster active, SiteCluster standby) {
    Server primary = active.primary();
    int missing = promised.missingIn(active.rows(primary));
    require(missing == 0, missing + " acknowledged rows are lost");
    for (SiteCluster site : sites.both()) {
      for (Server server : site.cluster().servers()) {
        Await.until(
            SiteCluster.LIMIT,
            server.node() + " has the primary's rows and no others",
            () -> site.rows(server).equals(active.rows(primary)));
      }
    }
    require(
        active.vipHolders().equals(List.of(primary.node())), "the VIP is not on the primary alone");
    require(standby.vipHolders().isEmpty(), "the standby site holds its VIP");
  }

  private Seen moveTo(SiteCluster to) {
    awaitMayMove(to);
    screen.lines(sites.other(to).order("switchover --target " + to.head()));
    int timeline =
        Integer.parseInt(to.sql("SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)"), 16);
    require(
        (timeline % 2 == 1) == to.equals(first),
        "timeline %d is the other site's (X4)".formatted(timeline));
    return new Seen("%s serves on timeline %d".formatted(to.primary().node(), timeline));
  }

  private void awaitMayMove(SiteCluster to) {
    Await.until(
        SiteCluster.LIMIT,
        "a move to %s would be accepted".formatted(to.head()),
        () -> mayMove(to));
  }

  private boolean mayMove(SiteCluster to) {
    CommandAnswer answer =
        sites.other(to).ask("switchover", Map.of("target", to.head().name(), "dryRun", true));
    return answer.status() == HttpURLConnection.HTTP_OK;
  }

  /**
   * Starts a planned move to the second site while its daemons hang, and then takes the primary
   * role back to the first site with a forced failover. No row may be lost.
   */
  private Seen takeBack() {
    awaitMayMove(second);
    List<Long> daemons =
        second.cluster().nodes().stream()
            .flatMap(node -> second.cluster().control(node).daemon().stream())
            .toList();
    daemons.forEach(Signals::freeze);
    CommandAnswer answer = first.cluster().switchover(second.head());
    require(answer.isAccepted(), "the move gave " + answer);
    Await.until(SiteCluster.LIMIT, "the first site switches over", first::isStandby);
    screen.lines(first.order("failover --accept-data-loss"));
    RedundancyWatch.awaitCalm(first.cluster(), SiteCluster.LIMIT);
    daemons.forEach(Signals::thaw);
    return new Seen("taken back by force");
  }

  private Seen abortMove(Probes probes) {
    Await.until(SiteCluster.LIMIT, "a move begins before the cut is noticed", this::movesIntoACut);
    Await.until(
        SiteCluster.LIMIT,
        "the move is aborted",
        () ->
            first.cluster().history(first.head()).stream()
                .anyMatch(line -> line.contains("switchover-aborted")));
    awaitWrites(probes, first);
    sites.mendLink();
    return new Seen("given up; %s serves".formatted(first.primary().node()));
  }

  private boolean movesIntoACut() {
    sites.mendLink();
    if (!mayMove(second)) {
      return false;
    }
    sites.cutLink();
    return first.cluster().switchover(second.head()).isAccepted();
  }

  private Seen failOver() {
    Server old = second.primary();
    Signals.killPostmaster(old);
    Await.until(SiteCluster.LIMIT, "a failover", () -> !second.primary().equals(old));
    return new Seen("the first site follows " + second.primary().node());
  }

  private Seen cutBriefly(Probes probes) {
    Duration took = cut(probes, () -> {});
    require(second.keeping(ANY_FILE) == 0, "the second site was copied though its WAL was kept");
    return new Seen("caught up in " + Times.text(took));
  }

  private Seen cutForLong(Probes probes) {
    Duration took = cut(probes, this::outrunSlots);
    require(second.keeping(ANY_FILE) == 2, "the second site did not keep what its copies replaced");
    return new Seen("reinitialized in " + Times.text(took));
  }

  /** Cuts and restores the link, and returns how long the second site took to catch up. */
  private Duration cut(Probes probes, Runnable meanwhile) {
    sites.cutLink();
    require(!Await.holds(CUT, () -> !second.isStandby()), "the second site took over by itself");
    require(!second.status().redundant(), "the second site calls itself redundant without a link");
    require(!mayMove(second), "a planned move is accepted without a link");
    second
        .cluster()
        .servers()
        .forEach(server ->
            require(
                promised.missingIn(second.rows(server)) == 0,
                server.node() + " lacks rows for its readers"));
    meanwhile.run();
    awaitWrites(probes, first);
    sites.mendLink();
    MonotonicTime mended = ProbeClock.now();
    second.awaitFollowing(first);
    require(
        probes.acknowledged().stream().map(Commit::where).distinct().count() == 1,
        "the primary changed");
    return ProbeClock.now().since(mended);
  }

  /**
   * Switches WAL segments and runs checkpoints, in place of a long period of writes, until the
   * primary has removed the segment that the second site needs next.
   */
  private void outrunSlots() {
    String gone =
        "SELECT count(*) = 0 FROM pg_ls_waldir() WHERE name = '%s'"
            .formatted(first.sql("SELECT pg_walfile_name(pg_current_wal_lsn())"));
    Await.until(
        SiteCluster.LIMIT,
        "the primary gives up the second site's WAL",
        () -> first.sql("SELECT pg_switch_wal()", "CHECKPOINT", gone).equals("t"));
  }

  private Seen forceWhileDown(Probes probes) {
    Apart apart = writeApart(probes);
    first.powerOff();
    sites.mendLink();
    force();
    awaitWrites(probes, second);
    MonotonicTime back = ProbeClock.now();
    first.powerOn();
    awaitDeposed(apart);
    require(
        first.own(probes.acknowledged()).getLast().invoked().isBefore(back),
        "the first site took writes when it came back");
    return new Seen(
        "it follows %s after power is back".formatted(Times.text(ProbeClock.now().since(back))),
        Optional.of(apart.arrived()));
  }

  /**
   * Forces a failover to the second site while the first is cut off but still running. As the
   * manual warns, both sites then accept writes until the link is restored.
   */
  private Seen forceWhileServing(Probes probes) {
    Apart apart = writeApart(probes);
    force();
    Await.until(
        SiteCluster.LIMIT,
        "both sites take writes",
        () -> !DualWrites.proven(probes.acknowledged()).isZero());
    MonotonicTime back = ProbeClock.now();
    sites.mendLink();
    awaitDeposed(apart);
    MonotonicTime last = first.own(probes.acknowledged()).getLast().acknowledged();
    Duration both = last.isBefore(back) ? Duration.ZERO : last.since(back);
    return new Seen(
        "both wrote until %s after the link was back".formatted(Times.text(both)),
        Optional.of(apart.arrived()));
  }

  /**
   * Cuts the link and writes at the first site. It then checks that the second site refuses an
   * ordinary failover, and that the refusal names the WAL position of the cut as the point after
   * which data would be lost.
   */
  private Apart writeApart(Probes probes) {
    MonotonicTime arrived = ProbeClock.now();
    Lsn before = first.position();
    second.awaitFollowing(first);
    sites.cutLink();
    Lsn after = first.position();
    String file =
        first.sql("CREATE TABLE only_here ()", "SELECT pg_relation_filepath('only_here')");
    awaitWrites(probes, first);
    Await.until(
        SiteCluster.LIMIT, "the second site misses the first", () -> !second.status().redundant());
    CommandAnswer refusal = second.ask("failover", Map.of());
    Matcher loss = LOSS.matcher(refusal.text());
    require(!refusal.isAccepted() && loss.find(), "a failover without consent gave " + refusal);
    Lsn said = Lsn.parse(loss.group(1));
    require(
        said.isAtLeast(before) && after.isAtLeast(said),
        "the loss is said to begin at %s, not between %s and %s".formatted(said, before, after));
    return new Apart(arrived, file);
  }

  private void force() {
    screen.lines(second.order("failover --accept-data-loss"));
    Await.until(
        SiteCluster.LIMIT,
        "the history says what is lost",
        () -> second.cluster().history(second.head()).stream().anyMatch(LOSS.asPredicate()));
  }

  private void awaitDeposed(Apart apart) {
    first.awaitFollowing(second);
    require(first.keeping(apart.file()) == 2, "what the first site alone had is not kept aside");
    require(
        first.allSay("SELECT to_regclass('only_here') IS NULL"),
        "the first site still shows what it alone had");
  }

  private static void awaitWrites(Probes probes, SiteCluster site) {
    MonotonicTime now = ProbeClock.now();
    Await.until(
        SiteCluster.LIMIT,
        "the client writes to one of " + site.cluster().nodes(),
        () ->
            site.cluster().nodes().stream()
                .anyMatch(node -> probes.hasWritten(now, Optional.of(node))));
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new DrillFailed(otherwise);
    }
  }
}
