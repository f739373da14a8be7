package dev.regent.controller.role.outlook;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import dev.regent.protocol.command.Command;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A distribution of the votes among the present data nodes with which the cluster survives the loss
 * of more zones.
 *
 * @param steps the commands, in an order that never leaves too few or too many voters
 * @param survivable the zones whose loss the cluster survives afterward
 */
record VotePlan(List<Command.SetVote> steps, List<Zone> survivable) {
  static final int FEWEST = 3;
  private static final int MOST = 7;

  /**
   * Returns the plan that makes the loss of the most zones survivable, or nothing if no plan is an
   * improvement. Only plans that end with 3, 5 or 7 voters are considered, and every zone whose
   * loss is survivable already must stay so. Among equal plans, it picks the one with the fewest
   * steps, and then the one that takes the fewest votes away.
   */
  static Optional<VotePlan> best(Placement placement) {
    List<Zone> before = ZoneLoss.survivable(placement);
    List<NodeId> voters = placement.ids(Placement.Node::votes);
    List<NodeId> dataNodes = placement.ids(Placement.Node::hasData);
    return IntStream.range(1, 1 << dataNodes.size())
        .mapToObj(changes -> toggled(voters, dataNodes, changes))
        .filter(next -> next.size() >= FEWEST && next.size() <= MOST && next.size() % 2 == 1)
        .map(next ->
            new VotePlan(steps(voters, next), ZoneLoss.survivable(placement.withVoters(next))))
        .filter(
            plan -> plan.survivable.size() > before.size() && plan.survivable.containsAll(before))
        .min(
            Comparator.comparingInt((VotePlan plan) -> -plan.survivable.size())
                .thenComparingInt(plan -> plan.steps.size())
                .thenComparingLong(
                    plan -> plan.steps.stream().filter(one -> !one.votes()).count()));
  }

  /** Each bit of {@code changes} gives a data node a vote, or takes its vote away. */
  private static List<NodeId> toggled(List<NodeId> voters, List<NodeId> dataNodes, int changes) {
    List<NodeId> next = new ArrayList<>(voters);
    for (int i = 0; i < dataNodes.size(); i++) {
      if ((changes >> i & 1) == 1 && !next.remove(dataNodes.get(i))) {
        next.add(dataNodes.get(i));
      }
    }
    return next;
  }

  private static List<Command.SetVote> steps(List<NodeId> before, List<NodeId> after) {
    List<NodeId> gaining = new ArrayList<>(after);
    gaining.removeAll(before);
    List<NodeId> losing = new ArrayList<>(before);
    losing.removeAll(after);
    List<Command.SetVote> steps = new ArrayList<>();
    int count = before.size();
    while (!gaining.isEmpty() || !losing.isEmpty()) {
      boolean gives = !gaining.isEmpty() && count < MOST;
      steps.add(
          new Command.SetVote((gives ? gaining : losing).removeFirst(), gives, "an operator"));
      count += gives ? 1 : -1;
    }
    return List.copyOf(steps);
  }
}
