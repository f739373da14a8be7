package dev.regent.controller.role.choice;

import dev.regent.controller.role.view.Backlog;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.witness.WitnessOrders;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.state.DatabaseState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The one rule that says which nodes can take over without losing more than the replication mode
 * allows (S2, N4). An answer is the report that a node gives after a revocation, once it has
 * disconnected its WAL receiver. A grant applies the rule to the answers that the nodes have given.
 * Every other decision applies it to the answers that they would give now.
 */
public final class Succession {
  private Succession() {}

  /**
   * Returns the candidates among nodes that have answered after a revocation.
   *
   * @param holder the node whose token was revoked
   */
  public static List<NodeReport> candidates(
      RoleView view, NodeId holder, List<NodeReport> answers) {
    return rule(view, holder, answers, report -> WitnessView.hasFetched(view.state(), report));
  }

  /**
   * Returns the other nodes that would be candidates if the holder were lost now. A wrong forecast
   * costs time, but loses no commit.
   */
  static List<NodeReport> expected(RoleView view, NodeId holder) {
    boolean witnessAnswers = WitnessView.of(view).filter(WitnessView::canAnswer).isPresent();
    return rule(
        view,
        holder,
        running(view).stream().filter(report -> !report.session().node().equals(holder)).toList(),
        report ->
            witnessAnswers && WitnessOrders.wouldFetch(view.state(), report.session().node()));
  }

  /** Returns whether another node could take over from the holder now. */
  public static boolean isPossible(RoleView view, NodeId holder) {
    return !expected(view, holder).isEmpty();
  }

  /**
   * Returns whether another node could take over now and would replay its WAL within {@code limit}
   * (R5).
   */
  public static boolean isPossibleWithin(RoleView view, NodeId holder, Duration limit) {
    return expected(view, holder).stream().anyMatch(report -> Backlog.takesAtMost(limit, report));
  }

  /**
   * Returns whether the holder is not impaired, by a full disk or damaged data for example, while
   * every node that could take over is (Q3).
   */
  public static boolean isForTheWorse(RoleView view, NodeId holder) {
    return view.fresh(holder).filter(Candidates::isSound).isPresent()
        && expected(view, holder).stream().noneMatch(Candidates::isSound);
  }

  /**
   * Returns the reports of the nodes whose answer would count: consistent standbys of this database
   * that have their own data directory in place (see {@link #isUndoingRestore}).
   */
  public static List<NodeReport> running(RoleView view) {
    return view.dataNodes().stream()
        .filter(node -> !isUndoingRestore(view.state(), node))
        .flatMap(node -> view.fresh(node).stream())
        .filter(report -> Candidates.isFit(report) && Candidates.isOurs(report, view.state()))
        .toList();
  }

  /**
   * Applies the rule. In the synchronous modes, the last promoted node needs no other answer (see
   * {@link Candidates#isLastPromoted}). Members of S are candidates once |S| - k + 1 of them have
   * answered. Each write is on k members, so only then is it certain that one of those that
   * answered has every write. Every candidate must also show the acknowledged WAL (A1).
   */
  private static List<NodeReport> rule(
      RoleView view, NodeId holder, List<NodeReport> answers, Predicate<NodeReport> hasWitnessWal) {
    if (view.state().lastPromoted().isEmpty()) {
      return neverPromoted(view, holder, answers).stream()
          .filter(report -> HandOver.hasAll(view, report) && !HandOver.isAbandoned(view, report))
          .toList();
    }
    return RequiredWal.among(view, afterPromotion(view, answers, hasWitnessWal));
  }

  private static List<NodeReport> afterPromotion(
      RoleView view, List<NodeReport> answers, Predicate<NodeReport> hasWitnessWal) {
    if (view.state().mode() == ProtectionMode.PERFORMANCE) {
      return answers.stream()
          .filter(report ->
              view.state().tags(report.session().node()).mayLead()
                  && (Candidates.isLastPromoted(view, report)
                      || Candidates.isNearEnough(view, report)))
          .toList();
    }
    SyncSet sync = view.state().sync();
    List<NodeReport> members =
        answers.stream().filter(report -> sync.contains(report.session().node())).toList();
    boolean enough = !sync.isAlone() && members.size() >= sync.answersNeeded();
    List<NodeReport> candidates = new ArrayList<>(enough ? members : List.of());
    candidates.addAll(
        throughWitness(sync, answers.stream().filter(hasWitnessWal).toList(), members));
    answers.stream()
        .filter(report -> Candidates.isLastPromoted(view, report))
        .forEach(candidates::add);
    return candidates.stream().distinct().toList();
  }

  /**
   * Returns the nodes that are candidates because they have fetched the WAL that the witness keeps.
   * The witness cannot be promoted, so as a member of S it answers through such a node, and counts
   * as one of the required answers (N4). The node must not be behind any member of S that has
   * answered.
   */
  private static List<NodeReport> throughWitness(
      SyncSet sync, List<NodeReport> fetched, List<NodeReport> members) {
    if (members.size() + 1 < sync.answersNeeded()) {
      return List.of();
    }
    return fetched.stream()
        .filter(report ->
            members.stream()
                .allMatch(
                    member -> report.postgres().rank().compareTo(member.postgres().rank()) >= 0))
        .toList();
  }

  /**
   * Returns the candidates after a first grant that ended before its promotion was committed. The
   * holder of that grant was ahead of all others, and no write has been acknowledged since (S4), so
   * it needs no other answer. The other nodes are candidates once every node with data has
   * answered, as for the first grant itself (L6).
   */
  private static List<NodeReport> neverPromoted(
      RoleView view, NodeId first, List<NodeReport> answers) {
    boolean complete =
        view.dataNodes().stream()
            .map(view::fresh)
            .allMatch(report -> report.filter(r -> isAnswerOrEmpty(r, answers)).isPresent());
    return complete
        ? answers
        : answers.stream().filter(report -> report.session().node().equals(first)).toList();
  }

  private static boolean isAnswerOrEmpty(NodeReport report, List<NodeReport> answers) {
    return report.postgres().status() == PostgresStatus.ABSENT || answers.contains(report);
  }

  /**
   * Returns whether the node may still have the restored data directory of an abandoned restore in
   * place of its own (B4).
   */
  public static boolean isUndoingRestore(DatabaseState state, NodeId node) {
    return state
        .restore()
        .filter(one -> one.node().equals(node) && one.stage() instanceof Restore.Abandoned)
        .isPresent();
  }
}
