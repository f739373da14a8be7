package dev.regent.controller.http.view;

import dev.regent.controller.http.view.text.Words;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Voter;
import dev.regent.protocol.state.DatabaseState;
import java.time.Duration;
import java.util.List;

/**
 * Whether a voter is part of a majority, as far as it can tell by itself.
 *
 * <p>A follower answers yes for one election timeout after the leader's last heartbeat. A leader
 * that has lost its majority keeps sending heartbeats for one election timeout. A follower's yes is
 * therefore at most two election timeouts out of date.
 *
 * @param reason one sentence that explains the answer, whether it is yes or no
 */
public record Quorum(boolean held, String reason) {

  /** Judges by what {@code voter} has heard up to {@code now}. */
  public static Quorum of(VoterState voter, MonotonicTime now) {
    if (!voter.replica().isFormed()) {
      return new Quorum(false, unformed(voter, now));
    }
    return switch (voter.leadership()) {
      case Leadership.Following following -> of(voter, following, now);
      case Leadership.Asking asking ->
          new Quorum(
              false,
              "no coordinator is reachable; this node is looking for a majority to"
                  + " elect it in term "
                  + asking.term());
      case Leadership.Candidate candidate ->
          new Quorum(
              false,
              "no coordinator is reachable; this node is a candidate in term " + candidate.term());
      case Leadership.Leading leading -> of(voter, leading, now);
    };
  }

  private static String unformed(VoterState voter, MonotonicTime now) {
    NodeId self = voter.setup().self();
    if (!voter.setup().order().contains(self)) {
      return "this node is not a member yet; add it with: regent add-node --node " + self;
    }
    List<NodeId> missing =
        voter.setup().others().stream()
            .filter(node -> {
              var hello = voter.observations().hellos().get(node);
              return hello == null || !hello.isWithin(patience(voter).multipliedBy(2), now);
            })
            .toList();
    return "the cluster has not formed yet; waiting for: "
        + Words.list(missing)
        + " (all voters must be up together once)";
  }

  private static Quorum of(VoterState voter, Leadership.Following following, MonotonicTime now) {
    if (following.leader().isEmpty()) {
      return new Quorum(false, "no coordinator is known since term " + following.term());
    }
    NodeId leader = following.leader().get();
    Duration silence = now.since(following.heardAt());
    boolean heard = silence.compareTo(patience(voter)) <= 0;
    return new Quorum(
        heard,
        heard
            ? "%s is the coordinator in term %s".formatted(leader, following.term())
            : "the coordinator %s was last seen %d ms ago".formatted(leader, silence.toMillis()));
  }

  private static Quorum of(VoterState voter, Leadership.Leading leading, MonotonicTime now) {
    DatabaseState state = leading.committed().state();
    List<NodeId> silent =
        state.voters().nodes().stream()
            .filter(node -> !node.equals(voter.setup().self()))
            .filter(node -> !isInContact(voter, leading, node, now))
            .toList();
    int answering = state.voters().nodes().size() - silent.size();
    if (!state.voters().isMajority((Voter named) -> !silent.contains(named.node()))) {
      return new Quorum(
          false,
          ("this node is the coordinator in term %s, but only %d of %d voters respond;"
                  + " not responding: %s")
              .formatted(
                  leading.term(), answering, state.voters().nodes().size(), Words.list(silent)));
    }
    return leading.active()
        ? new Quorum(true, "this node is the coordinator in term " + leading.term())
        : new Quorum(
            false,
            ("this node was elected coordinator in term %s and is committing its first" + " entry")
                .formatted(leading.term()));
  }

  private static boolean isInContact(
      VoterState voter, Leadership.Leading leading, NodeId node, MonotonicTime now) {
    return leading
        .contact(node)
        .filter(contact -> now.since(contact.beatSentAt()).compareTo(patience(voter)) <= 0)
        .isPresent();
  }

  private static Duration patience(VoterState voter) {
    return voter.setup().election().electionTimeout();
  }
}
