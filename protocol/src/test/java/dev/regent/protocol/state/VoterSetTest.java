package dev.regent.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Incarnation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("M1: voters that join and leave one by one")
class VoterSetTest {
  private static final Revision NOW = new Revision(new Term(1), 1);
  private static final List<Voter> ALL =
      List.of(voter("a"), voter("b"), voter("c"), voter("d"), voter("e"), voter("f"), voter("g"));

  @Test
  @DisplayName("M2: majorities of successive voter sets overlap before, during and after a change")
  void majoritiesOfSuccessiveSetsOverlap() {
    for (int size = 3; size < ALL.size(); size++) {
      VoterSet before = new VoterSet(NOW, ALL.subList(0, size));
      VoterSet open = before.joinedBy(ALL.get(size), NOW);
      VoterSet settled = open.settled(NOW);
      assertMeet(before, open);
      assertMeet(open, open);
      assertMeet(open, settled);
      assertMeet(before, settled);
      assertMeet(settled, settled.leftBy(ALL.getFirst().node(), NOW));
      assertMeet(open, open.leftBy(ALL.get(size).node(), NOW));
    }
  }

  @Test
  @DisplayName("M4: no other voter leaves while one is joining")
  void noOtherVoterLeavesWhileOneJoins() {
    VoterSet open = new VoterSet(NOW, ALL.subList(0, 3)).joinedBy(ALL.get(3), NOW);
    assertThat(open.mayLeave(new NodeId("d"))).isTrue();
    assertThat(open.mayLeave(new NodeId("a"))).isFalse();
    assertThat(open.settled(NOW).mayLeave(new NodeId("a"))).isTrue();
    assertThat(open.settled(NOW).mayLeave(new NodeId("e"))).isFalse();
  }

  @Test
  @DisplayName("M3: a removed voter is remembered by its incarnation")
  void aRemovedVoterIsRememberedByItsIncarnation() {
    VoterSet after = new VoterSet(NOW, ALL.subList(0, 4)).leftBy(new NodeId("b"), NOW);
    assertThat(after.hasLeft(voter("b"))).isTrue();
    assertThat(after.hasLeft(new Voter(new NodeId("b"), new Incarnation(99), "m"))).isFalse();
    assertThat(after.names(voter("b"))).isFalse();
  }

  private static void assertMeet(VoterSet one, VoterSet other) {
    List<List<Voter>> majorities = majorities(other);
    for (List<Voter> some : majorities(one)) {
      assertThat(majorities).allSatisfy(others -> assertThat(some).containsAnyElementsOf(others));
    }
  }

  private static List<List<Voter>> majorities(VoterSet set) {
    List<List<Voter>> found = new ArrayList<>();
    for (int bits = 0; bits < 1 << ALL.size(); bits++) {
      List<Voter> some = new ArrayList<>();
      for (int i = 0; i < ALL.size(); i++) {
        if ((bits >> i & 1) == 1) {
          some.add(ALL.get(i));
        }
      }
      boolean isWithin = set.voters().containsAll(some);
      if (isWithin && set.isMajority(some)) {
        found.add(some);
      }
    }
    return found;
  }

  private static Voter voter(String name) {
    return new Voter(new NodeId(name), new Incarnation(name.charAt(0)), "m");
  }
}
