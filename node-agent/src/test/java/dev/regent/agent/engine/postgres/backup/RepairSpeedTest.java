package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.message.Remedy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Compares a repair from the backups, until the standby streams, with pg_basebackup alone. The
 * standby has missed an update of a tenth of pgbench's accounts, which the backup contains.
 */
@Tag("process")
@Tag("repair-speed")
@EnabledIfSystemProperty(named = "regent.benchmark", matches = "true")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class RepairSpeedTest {
  private static final int SCALE = Integer.getInteger("regent.scale", 300);
  private static final int RUNS = 5;
  private static final int ACCOUNTS = SCALE * 100_000;
  private static final int ACCOUNTS_PER_PAGE = 61;

  /** The repository's options, with spaces between them. Without these, the limit is missed. */
  private static final String OPTIONS =
      System.getProperty("regent.repository", "repo1-bundle=y repo1-block=y");

  /** The update changes the newest accounts, or else those on every tenth page. */
  private static final String CHANGED =
      Boolean.getBoolean("regent.scattered")
          ? "(aid - 1) / %d %% 10 = 0".formatted(ACCOUNTS_PER_PAGE)
          : "aid > " + (ACCOUNTS - ACCOUNTS / 10);

  @RegisterExtension final ArchivingPair pair = new ArchivingPair();

  @Test
  void aRepairTakesAtMostHalfAsLongAsABaseBackup() throws Exception {
    Path outdated = pair.b.root.resolve("outdated");
    prepare(outdated);
    List<Double> repairs = new ArrayList<>();
    List<Double> copies = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      repairs.add(repair(outdated));
    }
    TestFiles.deleteTree(outdated);
    // These come last, because each adds WAL segments that a repair would have to replay.
    for (int run = 0; run < RUNS; run++) {
      copies.add(baseBackup());
    }

    double ratio = median(repairs) / median(copies);
    System.out.printf(
        "Scale %d, %s, %s: repair %s s, pg_basebackup %s s, ratio of the medians %.2f%n",
        SCALE, OPTIONS, CHANGED, repairs, copies, ratio);
    assertThat(ratio).isLessThanOrEqualTo(0.5);
  }

  private void prepare(Path outdated) throws Exception {
    pair.startWithOnly(pair.directory("repository"), OPTIONS.replace(' ', '\n'));
    // Nothing needs the WAL from before the backup.
    pair.run("ALTER SYSTEM SET archive_command = 'true'");
    pair.a.must(new Job.Reload(pair.a.next()));
    onPrimary("pgbench", "--initialize", "--quiet", "--scale=" + SCALE, "postgres");
    pair.b.follow(pair.a, Remedy.NONE);
    pair.b.must(new Job.Kill());
    pair.b.settings.files().rename(pair.b.settings.dataDirectory(), outdated);
    onPrimary(
        "psql", "-Xc", "UPDATE pgbench_accounts SET abalance = 1 WHERE " + CHANGED, "postgres");
    onPrimary("psql", "-Xc", "VACUUM pgbench_accounts", "-c", "CHECKPOINT", "postgres");
    pair.flush();
    pair.resumeArchiving();
    pair.tool.backup(BackupType.FULL, ArchivingPair.RETENTION, _ -> {});
    pair.leaveStandbyBehind();
  }

  private double repair(Path outdated) throws Exception {
    Path data = pair.b.settings.dataDirectory();
    run(new ProcessBuilder("cp", "-a", outdated.toString(), data.toString()));
    run(new ProcessBuilder("sync", "--file-system", data.toString()));
    // The standby is running when it finds that it needs a copy.
    pair.b.must(new Job.Start());
    long start = System.nanoTime();
    pair.b.follow(pair.a, Remedy.REWIND);
    double seconds = secondsSince(start);

    assertThat(data.resolveSibling("data.regent_kept")).doesNotExist();
    String sum = "SELECT sum(abalance) FROM pgbench_accounts WHERE aid > " + (ACCOUNTS - 1000);
    assertThat(pair.b.query(sum)).isEqualTo(pair.a.query(sum)).isNotEqualTo("0");
    pair.b.must(new Job.Kill());
    TestFiles.deleteTree(data);
    return seconds;
  }

  private double baseBackup() throws Exception {
    Path copy = pair.b.root.resolve("copy");
    run(new ProcessBuilder("sync", "--file-system", pair.b.root.toString()));
    long start = System.nanoTime();
    onPrimary("pg_basebackup", "--checkpoint=fast", "--pgdata=" + copy);
    double seconds = secondsSince(start);
    TestFiles.deleteTree(copy);
    return seconds;
  }

  private void onPrimary(String program, String... arguments) throws Exception {
    TestNode a = pair.a;
    List<String> command = new ArrayList<>(List.of(a.settings.program(program)));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(PgBackRestProcess.login(a.settings));
    builder.environment().remove("PGOPTIONS");
    builder.environment().put("PGPORT", Integer.toString(a.endpoint.port()));
    builder.environment().put("PGUSER", RolePasswords.SUPERUSER_ROLE);
    run(builder);
  }

  private static void run(ProcessBuilder builder) throws Exception {
    Process process = builder.redirectErrorStream(true).start();
    String output = process.inputReader().readAllAsString();
    assertThat(process.waitFor()).as(output).isZero();
  }

  private static double secondsSince(long start) {
    return Math.round((System.nanoTime() - start) / 1e7) / 100.0;
  }

  private static double median(List<Double> times) {
    return times.stream().sorted().toList().get(times.size() / 2);
  }
}
