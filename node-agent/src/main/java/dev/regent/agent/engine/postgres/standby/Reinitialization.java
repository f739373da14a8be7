package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.io.IOException;

/** Carries out an operator's order for a new copy, whatever state the data directory is in. */
record Reinitialization(Rejoin rejoin, Job.Reinitialize job) {
  void run() throws JobFailed, IOException {
    DataDirectory directory = rejoin.directory();
    BaseBackup copy = new BaseBackup(server(), directory, job.follow());
    copy.resume();
    if (job.inPlace() && overwrite().hasReplacedFor(job.ordered())) {
      rejoin.follow(job.follow(), new StallWatch(server()));
      return;
    }
    if (!directory.isAbsent()) {
      directory.requireOurs();
      if (job.inPlace() || overwrite().isUnderWay()) {
        directory.requirePlaceToOverwrite();
      } else {
        directory.requirePlace();
      }
      rejoin.releaseSlot();
    }
    if (job.inPlace() && (!directory.isAbsent() || directory.isMountPoint())) {
      giveUpOld(copy);
    }
    if (job.source().isEmpty()) {
      rejoin.clone(job.follow(), copy);
    } else {
      copyStandby(job.source().get(), copy);
    }
  }

  /**
   * Deletes the old database files, but only after the primary and the source of the copy have both
   * answered (D1).
   */
  private void giveUpOld(BaseBackup copy) throws JobFailed, IOException {
    Job.Upstream primary = job.follow().upstream();
    try (UpstreamServer upstream = connect(primary);
        UpstreamServer source = connect(job.source().orElse(primary))) {
      upstream.require(primary.systemId());
      rejoin.prepareReplacement(upstream);
      copy.giveUpOld(source);
      overwrite().noteOrder(job.ordered());
    }
  }

  private void copyStandby(Job.Upstream standby, BaseBackup copy) throws JobFailed, IOException {
    Job.Upstream primary = job.follow().upstream();
    try (UpstreamServer upstream = connect(primary);
        UpstreamServer source = connect(standby)) {
      upstream.require(primary.systemId());
      // This slot makes the primary retain the WAL that is written after the copy.
      upstream.ensureSlot(PostgresSettings.slotOf(server().settings().node()));
      rejoin.prepareReplacement(upstream);
      copy.takeFromStandby(source);
      rejoin.streaming().start(job.follow(), upstream);
      copy.removeOldKept();
    }
  }

  private UpstreamServer connect(Job.Upstream other) throws JobFailed {
    return UpstreamServer.connect(server().sessions(), other);
  }

  private Overwrite overwrite() {
    return new Overwrite(server(), rejoin.directory());
  }

  private ServerContext server() {
    return rejoin.server();
  }
}
