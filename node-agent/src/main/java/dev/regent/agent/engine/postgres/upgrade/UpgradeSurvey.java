package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.process.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The results of one data node's checks before an upgrade. The checks leave no files behind.
 *
 * @param obstacles what prevents the upgrade, each with its remedy
 * @param notes what the upgrade would change or lose
 * @param pause how long writes would pause, if that was measured by upgrading a copy of the schema
 */
public record UpgradeSurvey(
    boolean checksums, List<String> obstacles, List<String> notes, Optional<Duration> pause) {
  /** Examines this node. With {@code rehearses}, a primary also upgrades a copy of its schema. */
  public static UpgradeSurvey of(ServerContext server, Path binaries, int to, boolean rehearses)
      throws JobFailed, IOException {
    ClusterTraits traits = ClusterTraits.read(server);
    NodeChecks node = new NodeChecks(server, binaries, to);
    List<String> obstacles = new ArrayList<>(node.wrongBinaries().stream().toList());
    List<String> notes = new ArrayList<>();
    boolean hasBinaries = obstacles.isEmpty();
    boolean isPrimary = new Databases(server).column("SELECT pg_is_in_recovery()").contains("f");
    if (isPrimary) {
      obstacles.addAll(new PrimaryChecks(server).obstacles());
      new PrimaryChecks(server).lackOfLocks().ifPresent(obstacles::add);
      obstacles.addAll(new FunctionChecks(server).obstacles());
      notes.addAll(new FunctionChecks(server).notes());
      notes.addAll(new PrimaryChecks(server).notes());
      new PrimaryChecks(server).fewerLocks(to).ifPresent(notes::add);
    }
    Optional<Duration> pause = Optional.empty();
    if (hasBinaries) {
      obstacles.addAll(node.obstacles());
      Workspace space = Workspace.forCheck(server);
      try {
        space.create();
        Path trial = space.root().resolve("configuration");
        server.files().makeDirectory(trial);
        notes.addAll(new NewConfiguration(server, binaries, to).write(trial, space.run()));
        var next = new ScratchCluster(space, space.newCatalogs(), binaries, to);
        obstacles.addAll(new TrialServer(next, traits).run());
        if (isPrimary && rehearses && obstacles.isEmpty()) {
          pause = Optional.of(new Rehearsal(space, next, traits).run(notes));
        }
      } catch (JobFailed | IOException failed) {
        obstacles.add(Failure.describe(failed));
      } finally {
        space.delete();
      }
    }
    return new UpgradeSurvey(traits.checksums(), obstacles, notes, pause);
  }

  /** Deletes the files that the checks have left behind if the daemon died during them. */
  public static void deleteLeftovers(ServerContext server) throws IOException {
    Workspace.forCheck(server).delete();
  }
}
