package dev.regent.controller.role.command;

import dev.regent.controller.role.view.Membership;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.UpgradeEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a planned change, such as a switchover or a restart, waits because of what Akka
 * Cluster reports (R8).
 *
 * <p>The leader's own heartbeats show only the leader's links. Akka's members watch each other, so
 * they also expose a broken link between two other nodes. Every wait here has a limit, after which
 * the change proceeds, so a wrong verdict costs only time.
 */
public final class PlannedChanges {

  /**
   * The limit for two waits: how long a node delays changes while Akka reports the same state for
   * it, and how long one change waits in total.
   */
  public static final Duration LONGEST_WAIT = Duration.ofSeconds(30);

  /** How long the leader holds back a command. The node that sent it gives up after 5 s. */
  public static final Duration LONGEST_HOLD = Duration.ofSeconds(3);

  private PlannedChanges() {}

  /** Returns the reasons why planned changes should wait now, one for each affected voter. */
  public static List<String> obstacles(RoleView view) {
    return view.state().voters().nodes().stream()
        .flatMap(node ->
            view
                .observations()
                .membership()
                .of(node)
                .filter(status -> view.now().isBefore(status.since().plus(LONGEST_WAIT)))
                .flatMap(status -> obstacle(view, node, status))
                .stream())
        .toList();
  }

  /**
   * Returns why this node delays planned changes. If Akka has downed the node, that is, removed it
   * from its members, and the leader does not hear from it either, it delays nothing: it is gone,
   * so waiting would not help.
   */
  private static Optional<String> obstacle(RoleView view, NodeId node, Membership.Status status) {
    Optional<String> what =
        switch (status.state()) {
          case UNREACHABLE -> Optional.of("cannot be reached by at least one other node");
          case DOWNED ->
              Optional.of("is running, but was downed and has not rejoined the other nodes")
                  .filter(_ -> isHeard(view, node));
          case UP ->
              Optional.of("was downed repeatedly and has only just rejoined the other nodes")
                  .filter(_ -> status.isOnProbation(view.now()));
          case ABSENT -> Optional.empty();
        };
    return what.map(text -> "the daemon of %s %s".formatted(node, text));
  }

  /**
   * Returns whether the leader should delay a command. Only switchovers, restarts and upgrades
   * wait. The switchover of a primary that is shutting down does not, because the alternative is a
   * failover.
   */
  public static boolean delays(RoleView view, CommandRules.Verdict verdict) {
    boolean planned =
        switch (verdict) {
          case CommandRules.Verdict.Do(LedgerEvent.SwitchoverStarted _) ->
              !view.isPrimaryStopping();
          case CommandRules.Verdict.Do(LedgerEvent.TaskOrdered task) ->
              task.kind() == NodeTask.Kind.RESTART;
          case CommandRules.Verdict.Do(UpgradeEvent.Started _),
              CommandRules.Verdict.Do(UpgradeEvent.SwitchStarted _) ->
              true;
          case CommandRules.Verdict _ -> false;
        };
    return planned && !obstacles(view).isEmpty();
  }

  /**
   * Returns whether the addition or removal of a voter should wait. It never does while a voter is
   * silent, because the change may be the replacement of that machine.
   */
  public static boolean delaysVoterChange(RoleView view) {
    return view.now().isBefore(view.leaderMemory().committedAt().plus(LONGEST_WAIT))
        && view.state().voters().nodes().stream().allMatch(node -> isHeard(view, node))
        && !obstacles(view).isEmpty();
  }

  static boolean isHeard(RoleView view, NodeId node) {
    Duration timeout = view.election().electionTimeout();
    return node.equals(view.self())
        || view.observations()
            .slot(node)
            .filter(heard -> heard.isWithin(timeout, view.now()))
            .isPresent();
  }
}
