package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.auth.ClientAccess;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.LogicalAnchor;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a server stream from its upstream, once {@link Rejoin} has found that the server's data can
 * follow the upstream's history.
 */
record Streaming(ServerContext server, DataDirectory directory, Starter starter) {
  private static final Logger LOG = LoggerFactory.getLogger(Streaming.class);

  /** Follows the upstream without a restart. A standby handles a timeline switch by itself. */
  void attach(Job.Follow job, UpstreamServer upstream) throws JobFailed, IOException {
    upstream.ensureSlot(PostgresSettings.slotOf(server.settings().node()));
    try {
      new LogicalAnchor(server).catchUp(job.upstream().endpoint(), upstream.session());
    } catch (JobFailed notNow) {
      LOG.warn("This node may have to replace its logical slot: {}", notNow.getMessage());
    }
    ConfigFiles config = server.config();
    directory.removeCut();
    config.writeDynamic(config.following(Optional.of(job.upstream())));
    config.whileOpening(() -> {
      config.writeHba(job.readers());
      server.reloadProven();
    });
    if (!job.readers()) {
      server.endClients();
    }
    new StreamingCheck(server, job.through()).await(upstream);
  }

  /**
   * Starts the server with its upstream already configured. A copied or rewound directory needs
   * this, because it becomes consistent only with the upstream's WAL.
   */
  void start(Job.Follow job, UpstreamServer upstream) throws JobFailed, IOException {
    upstream.ensureSlot(PostgresSettings.slotOf(server.settings().node()));
    directory.removeCut();
    if (!Versions.reloadsUpstream(server.layout())) {
      FastShutdown.stopOrKill(server);
    }
    placeAnchor(job);
    if (server.processes().postmaster().isPresent()) {
      // The server still runs from an earlier attempt, with another upstream or none.
      server.config().writeDynamic(server.config().following(Optional.of(job.upstream())));
      server.reloadUnanswered();
    }
    if (!directory.isIntact()) {
      upstream.writeRecord();
    }
    starter.start(Optional.of(job.upstream()));
    new StreamingCheck(server, job.through()).await(upstream);
    directory.markIntact();
    admit(job);
  }

  /**
   * Creates this node's {@link LogicalAnchor}, the slot from which it recreates the users' logical
   * replication slots after a promotion. If that step fails with {@link JobFailed}, the failure is
   * only logged.
   */
  void placeAnchor(Job.Follow job) throws IOException {
    try {
      new LogicalAnchor(server).place(job.upstream().endpoint());
    } catch (JobFailed notNow) {
      LOG.warn(
          "Logical replication slots will not move to the new primary: {}", notNow.getMessage());
    }
  }

  void admit(Job.Follow job) throws JobFailed, IOException {
    if (job.readers()) {
      new ClientAccess(server).open();
    } else {
      server.close();
    }
  }
}
