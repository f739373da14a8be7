package dev.regent.agent.hook;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.Warnings;
import dev.regent.agent.process.Failure;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.HookResult;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.report.NodeReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The hooks of one database cluster on this node. Only the configured programs are run. */
public final class DatabaseHooks {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseHooks.class);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** A shorter limit, because the cluster has no primary while {@code pre-promote} runs. */
  private static final Duration GATE_LIMIT = Duration.ofSeconds(10);

  private static final Duration ANSWER = Duration.ofSeconds(5);

  private final LocalSettings local;
  private final DatabaseName database;
  private final ClusterSystem cluster;
  private final HookHistory history = new HookHistory(this::ask);

  private DatabaseHooks(LocalSettings local, DatabaseName database, ClusterSystem cluster) {
    this.local = local;
    this.database = database;
    this.cluster = cluster;
  }

  /**
   * Starts the hooks that every node has, including a witness. They run until the process exits.
   */
  public static DatabaseHooks start(
      LocalSettings local,
      DatabaseName database,
      ClusterSystem cluster,
      Supplier<MonotonicTime> clock) {
    DatabaseHooks hooks = new DatabaseHooks(local, database, cluster);
    Thread.ofVirtual().name("hook-history").start(hooks.history);
    local.hooks().fence().ifPresent(file -> hooks.fenceBy(file, clock));
    return hooks;
  }

  private void fenceBy(String file, Supplier<MonotonicTime> clock) {
    FenceHook hook = new FenceHook(program("fence-program", file, LIMIT), this::ask, history);
    cluster
        .view(database)
        .subscribe(snapshot -> {
          if (snapshot instanceof VoterView.Snapshot.Up(var voter)) {
            hook.see(voter, clock.get());
          }
        });
  }

  /**
   * Starts {@code on-role-change}. The returned consumer accepts the agent's reports, and never
   * blocks.
   */
  public Consumer<NodeReport> onRoleChange(Warnings warnings) {
    Optional<RoleHook> hook =
        local
            .hooks()
            .onRoleChange()
            .map(file -> new RoleHook(program("on-role-change", file, LIMIT), warnings, history));
    hook.ifPresent(RoleHook::start);
    return report -> hook.ifPresent(one -> one.report(report));
  }

  /**
   * Returns a function that tells why a promotion may not begin. It blocks while {@code
   * pre-promote} runs.
   */
  public Function<Job.Promote, Optional<JobResult>> gate() {
    Optional<PromotionGate> gate =
        local
            .hooks()
            .prePromote()
            .map(file ->
                new PromotionGate(program("pre-promote", file, GATE_LIMIT), this::newest, history));
    return job -> gate.flatMap(one -> one.refusal(job));
  }

  /** Runs the notification program, and returns why it failed, if it did. */
  public interface NotifyProgram {
    Optional<String> run(Map<String, String> environment) throws InterruptedException;
  }

  public Optional<NotifyProgram> notifyProgram() {
    return local
        .hooks()
        .notification()
        .map(file -> program("notify-program", file, GATE_LIMIT))
        .map(program ->
            environment ->
                Optional.of(program.run(List.of(), environment))
                    .filter(result -> !result.succeeded())
                    .map(HookResult::outcome));
  }

  /** Puts results into the history as soon as the coordinator takes them. Never blocks. */
  public Consumer<HookResult> history() {
    return history;
  }

  private Optional<Entry> newest() {
    return cluster.view(database).state().flatMap(voter -> voter.replica().accepted());
  }

  private HookProgram program(String hook, String file, Duration limit) {
    return new HookProgram(
        hook, Path.of(file), local.hooks().user(), limit, local.self(), database);
  }

  private Optional<CommandResult> ask(Command command) {
    try {
      return Optional.of(cluster.ask(database, command, ANSWER).toCompletableFuture().join());
    } catch (CompletionException noAnswer) {
      LOG.warn("the history may lack an event of this node: {}", Failure.describe(noAnswer));
      return Optional.empty();
    }
  }
}
