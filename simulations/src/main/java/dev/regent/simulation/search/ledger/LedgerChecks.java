package dev.regent.simulation.search.ledger;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.VoterSet;
import dev.regent.simulation.search.model.SentMessage;
import dev.regent.simulation.search.model.TraceFormat;
import dev.regent.simulation.search.state.Interner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks that the committed ledger is a single history (I4), using everything that was sent and
 * committed on the path to a state.
 *
 * <ol>
 *   <li>A revision has one content (L2), and a term has one leader (L3).
 *   <li>A voter promises a term to only one candidate (L1).
 *   <li>The decided entries form one history: of any two, the later descends from the earlier. An
 *       entry is decided if a leader committed it, or if a majority of its voters acked it, so that
 *       its leader may commit it.
 * </ol>
 */
final class LedgerChecks {
  private final Entry root;
  private final Interner<SentMessage> posts;
  private final Interner<Entry> entries;

  LedgerChecks(Entry root, Interner<SentMessage> posts, Interner<Entry> entries) {
    this.root = root;
    this.posts = posts;
    this.entries = entries;
  }

  Optional<String> violation(int[] committed, int[] sent) {
    SortedMap<Revision, Entry> known = new TreeMap<>();
    known.put(root.revision(), root);
    List<Message.Accepted> acks = new ArrayList<>();
    List<SentMessage> promises = new ArrayList<>();
    SortedMap<Term, NodeId> leaders = new TreeMap<>();
    for (int number : sent) {
      SentMessage post = posts.value(number);
      if (post.message() instanceof Message.Accept(Entry entry)) {
        Entry other = known.putIfAbsent(entry.revision(), entry);
        if (other != null && !other.equals(entry)) {
          return Optional.of("L2: two contents of revision " + entry.revision());
        }
        NodeId leader = leaders.putIfAbsent(entry.revision().term(), post.from());
        if (leader != null && !leader.equals(post.from())) {
          return Optional.of(
              "L3: %s and %s both lead term %s"
                  .formatted(leader, post.from(), entry.revision().term()));
        }
      } else if (post.message() instanceof Message.Accepted ack) {
        acks.add(ack);
      } else if (post.message() instanceof Message.Promise) {
        promises.add(post);
      }
    }
    return promisedTwice(promises).or(() -> forked(known, line(known, acks, committed)));
  }

  private static Optional<String> promisedTwice(List<SentMessage> promises) {
    List<SentMessage> given = new ArrayList<>();
    for (SentMessage post : promises) {
      for (SentMessage other : given) {
        if (isSamePromise(post, other) && !post.to().equals(other.to())) {
          return Optional.of("L1: %s, but also %s".formatted(other, post));
        }
      }
      given.add(post);
    }
    return Optional.empty();
  }

  private static boolean isSamePromise(SentMessage one, SentMessage other) {
    return one.message() instanceof Message.Promise promise
        && other.message() instanceof Message.Promise same
        && promise.term().equals(same.term())
        && promise.voter().isSame(same.voter());
  }

  private List<Entry> line(
      SortedMap<Revision, Entry> known, List<Message.Accepted> acks, int[] committed) {
    SortedMap<Revision, Entry> decided = new TreeMap<>();
    for (int number : committed) {
      Entry entry = entries.value(number);
      decided.put(entry.revision(), entry);
    }
    for (Entry entry : known.values()) {
      Entry before = known.get(entry.previous());
      if (before != null && isAcked(entry, before.state().voters(), acks)) {
        decided.put(entry.revision(), entry);
      }
    }
    return List.copyOf(decided.values());
  }

  private static boolean isAcked(Entry entry, VoterSet electorate, List<Message.Accepted> acks) {
    List<Voter> voters =
        acks.stream()
            .filter(ack -> ack.revision().equals(entry.revision()))
            .map(Message.Accepted::voter)
            .toList();
    return electorate.isMajority(voters);
  }

  private static Optional<String> forked(SortedMap<Revision, Entry> known, List<Entry> decided) {
    for (int i = 1; i < decided.size(); i++) {
      if (!descends(known, decided.get(i), decided.get(i - 1).revision())) {
        return Optional.of(
            "I4: committed %s does not descend from committed %s"
                .formatted(TraceFormat.of(decided.get(i)), TraceFormat.of(decided.get(i - 1))));
      }
    }
    return Optional.empty();
  }

  private static boolean descends(SortedMap<Revision, Entry> known, Entry later, Revision earlier) {
    Entry at = later;
    while (at.revision().isAbove(earlier)) {
      Entry before = known.get(at.previous());
      if (before == null) {
        return false;
      }
      at = before;
    }
    return at.revision().equals(earlier);
  }
}
