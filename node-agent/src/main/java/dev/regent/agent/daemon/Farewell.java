package dev.regent.agent.daemon;

import dev.regent.config.settings.DatabaseSettings;
import dev.regent.controller.http.DatabaseAccess;
import dev.regent.controller.role.Observations;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Command;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Hands over all databases of a node at once, before its daemon ends in order. */
record Farewell(DatabaseAccess access, NodeId self) {
  /**
   * Beyond what the leader allows the primary's stop: the promotion, and the start as a standby.
   */
  private static final Duration REST = Duration.ofSeconds(10);

  /** Returns when all are handed over, or could not be in time. */
  void say(List<DatabaseSettings> databases) {
    List<Thread> each = databases.stream().map(this::begin).toList();
    try {
      for (Thread one : each) {
        one.join();
      }
    } catch (InterruptedException endNow) {
      Thread.currentThread().interrupt();
    }
  }

  private Thread begin(DatabaseSettings database) {
    HandOver handOver = new HandOver(database.name(), self, new Voter(access, database));
    Duration limit = database.timings().switchoverStopTimeout().multipliedBy(2).plus(REST);
    return Thread.ofPlatform()
        .daemon()
        .name("hand-over-" + database.name())
        .start(() -> {
          try {
            handOver.run(limit);
          } catch (InterruptedException endNow) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** This node's own. */
  private record Voter(DatabaseAccess access, DatabaseSettings database)
      implements HandOver.Ledger {
    @Override
    public Optional<HandOver.Standing> standing() {
      return access
          .view(database.name())
          .map(VoterState::replica)
          .flatMap(replica ->
              replica
                  .state()
                  .map(state ->
                      new HandOver.Standing(
                          state.phase(),
                          replica.acceptedRevision(),
                          access
                              .localReport(database.name())
                              .map(Observations.Heard::what)
                              .map(Voter::own)
                              .orElse(HandOver.Own.NEITHER))));
    }

    private static HandOver.Own own(NodeReport report) {
      boolean follows =
          report.postgres().status() == PostgresStatus.STANDBY
              && report.postgres().receiver().filter(PostgresView.Receiver::streaming).isPresent();
      return report.isWritable()
          ? HandOver.Own.WRITABLE
          : follows ? HandOver.Own.FOLLOWS : HandOver.Own.NEITHER;
    }

    @Override
    public CompletionStage<CommandResult> ask(Command command, Duration limit) {
      return access.ask(database.name(), command, limit);
    }

    @Override
    public MonotonicTime now() {
      return access.now();
    }
  }
}
