package dev.regent.controller.role;

import static dev.regent.controller.role.Outcome.accepted;
import static dev.regent.controller.role.Outcome.refused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.Voter;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.SlotReport;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.VoterSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("M8: adding and removing nodes and voters")
class M8MembersTest {
  private static final Member A = Given.member(Given.A);
  private static final Member B = Given.member(Given.B);
  private static final Member C = Given.member(Given.C);
  private static final Member W = Given.member(Given.W);
  private static final Voter NEW = Given.voter(Given.C);
  private static final VoterSet FOUR =
      new VoterSet(
          Given.revision(3, 15),
          List.of(Given.voter(Given.A), Given.voter(Given.B), NEW, Given.voter(Given.W)));

  @Test
  @DisplayName("M8: the ledger records the members before their first change")
  void theMembersAreRecordedFirst() {
    Command add = new Command.AddNode(Given.C, false, "ann");
    ViewBuilder greeted = serving().hello(Given.C, hello(NEW));
    assertThat(CommandRules.decide(greeted.build(), add))
        .isEqualTo(
            new CommandRules.Verdict.RecordFirst(
                new LedgerEvent.NodeAdded(C.voting(false), "ann")));
    assertThat(accepted(greeted.members(A, B, W).build(), add))
        .isEqualTo(new LedgerEvent.NodeAdded(C.voting(false), "ann"));
  }

  @Test
  @DisplayName("M8, M9: a harmful or impossible membership change is refused")
  void aHarmfulOrImpossibleMembershipChangeIsRefused() {
    ViewBuilder view = serving().members(A, B, W);
    assertThat(refused(view.build(), new Command.AddNode(Given.C, false, "ann")))
        .as("it never said hello")
        .isEqualTo(Kind.UNFIT);
    assertThat(refused(view.build(), new Command.AddNode(Given.B, false, "ann")))
        .isEqualTo(Kind.CONFLICT);
    assertThat(refused(view.build(), new Command.RemoveNode(Given.A, "ann")))
        .as("the primary")
        .isEqualTo(Kind.CONFLICT);
    assertThat(refused(view.build(), new Command.RemoveNode(Given.C, "ann")))
        .isEqualTo(Kind.UNKNOWN);
    assertThat(refused(view.build(), new Command.RemoveNode(Given.B, "ann")))
        .as("two voters would be left")
        .isEqualTo(Kind.UNFIT);
    assertThat(refused(view.build(), new Command.SetVote(Given.B, true, "ann")))
        .isEqualTo(Kind.CONFLICT);
    assertThat(refused(view.build(), new Command.SetVote(Given.W, false, "ann")))
        .as("a witness without a vote is nothing")
        .isEqualTo(Kind.INVALID);
    for (Phase phase : Given.phases()) {
      if (!(phase instanceof Phase.Primary)) {
        assertThat(
                refused(
                    ViewBuilder.in(phase).members(A, B, W).build(),
                    new Command.RemoveNode(Given.B, "ann")))
            .isEqualTo(Kind.CONFLICT);
      }
    }
  }

  @Test
  @DisplayName("M8: there are at most seven voters")
  void anEighthVoterIsRefused() {
    Member[] seven =
        Stream.concat(
                Stream.of(A, B, W),
                Stream.of("t", "u", "v", "x")
                    .map(name -> Given.member(new NodeId(name)).voting(true)))
            .toArray(Member[]::new);
    RoleView view = serving().members(seven).hello(Given.C, hello(NEW)).build();
    assertThat(refused(view, new Command.AddNode(Given.C, true, "ann"))).isEqualTo(Kind.INVALID);
    assertThat(accepted(view, new Command.AddNode(Given.C, false, "ann")))
        .isInstanceOf(LedgerEvent.NodeAdded.class);
  }

  @Test
  @DisplayName("M8: there are at most eight data nodes")
  void aNinthDataNodeIsRefused() {
    Command add = new Command.AddNode(Given.C, false, "ann");
    assertThat(accepted(withMoreStandbys(5), add)).isInstanceOf(LedgerEvent.NodeAdded.class);
    assertThat(refused(withMoreStandbys(6), add)).isEqualTo(Kind.INVALID);
  }

  private static RoleView withMoreStandbys(int count) {
    Stream<Member> more =
        IntStream.range(0, count).mapToObj(i -> Given.member(new NodeId("s" + i)).voting(false));
    Member[] all =
        Stream.concat(Stream.of(A, B), Stream.concat(more, Stream.of(W))).toArray(Member[]::new);
    NodeId[] data =
        Stream.of(all)
            .filter(member -> member.copy().isPresent())
            .map(Member::node)
            .toArray(NodeId[]::new);
    return serving().dataNodes(data).members(all).hello(Given.C, hello(NEW)).build();
  }

  @Test
  @DisplayName("M9: protection mode keeps the required number of synchronous standbys")
  void protectionKeepsItsStandbys() {
    ViewBuilder view =
        serving()
            .mode(ProtectionMode.PROTECTION)
            .members(A, B.voting(false), W, Given.member(Given.D).voting(true));
    assertThat(refused(view.build(), new Command.RemoveNode(Given.B, "ann"))).isEqualTo(Kind.UNFIT);
    assertThat(
            accepted(
                view.mode(ProtectionMode.AVAILABILITY).build(),
                new Command.RemoveNode(Given.B, "ann")))
        .isEqualTo(new LedgerEvent.NodeLeaving(Given.B, "ann"));
  }

  @Test
  @DisplayName("M3: a node joins the voters once the incarnation in its hello has the newest entry")
  void aNodeJoinsTheVotersOnceItHasTheNewestEntry() {
    ViewBuilder view = serving().members(A, B, C, W).hello(Given.C, hello(NEW));
    assertThat(upkeep(view)).isEmpty();
    view.slotOf(NEW, Given.revision(3, 16), slot(true), Duration.ZERO);
    assertThat(upkeep(view)).isEmpty();
    view.slotOf(Given.successor(Given.C), Given.REVISION, slot(true), Duration.ZERO);
    assertThat(upkeep(view)).isEmpty();
    view.slotOf(NEW, Given.REVISION, slot(true), Duration.ZERO);
    assertThat(upkeep(view)).contains(new LedgerEvent.VoterAdded(NEW));
    view.leaderMemory(LeaderMemory.since(ViewBuilder.ago(Given.LEASE.ttl().minusMillis(1))));
    assertThat(upkeep(view)).as("M4: one lease after the last change").isEmpty();
  }

  @Test
  @DisplayName("M2: the former voter set stops deciding once the new voter grants leases")
  void aChangeIsSettledByTheNewcomersVote() {
    VoterSet open =
        new VoterSet(
            FOUR.since(), FOUR.voters(), Optional.of(Given.voters().voters()), Optional.empty());
    ViewBuilder view = serving().members(A, B, C, W).voters(open);
    view.slotOf(NEW, Given.REVISION, slot(false), Duration.ZERO);
    assertThat(upkeep(view)).isEmpty();
    view.slotOf(NEW, Given.REVISION, slot(true), Duration.ZERO);
    assertThat(upkeep(view)).contains(new LedgerEvent.VotersSettled());
    assertThat(
            upkeep(
                view.members(A, B, C.voting(false), W)
                    .slotOf(NEW, Given.REVISION, slot(false), Duration.ZERO)))
        .as("one that never came may go again")
        .contains(new LedgerEvent.VoterRemoved(Given.C));
  }

  @Test
  @DisplayName("M9: a node is removed only when no promise, rule or vote depends on it")
  void aNodeIsRemovedOnlyWhenNothingDependsOnIt() {
    Member leaving = B.voting(false).leaving(true);
    ViewBuilder view =
        serving().members(A, leaving, C, W).sync(Given.sync(1, Given.C)).voters(FOUR);
    view.report(primary(new SyncRule(1, List.of(Given.C))));
    assertThat(upkeep(view)).contains(new LedgerEvent.VoterRemoved(Given.B));
    view.voters(
        new VoterSet(FOUR.since(), List.of(Given.voter(Given.A), NEW, Given.voter(Given.W))));
    assertThat(upkeep(view)).contains(new LedgerEvent.NodeRemoved(Given.B));
    assertThat(upkeep(view.report(ReportBuilder.standby(Given.B))))
        .as("its PostgreSQL runs")
        .isEmpty();
    view.report(ReportBuilder.standby(Given.B).status(PostgresStatus.STOPPED).sequence(2));
    assertThat(upkeep(view)).contains(new LedgerEvent.NodeRemoved(Given.B));
    view.report(primary(new SyncRule(1, List.of(Given.B, Given.C))).sequence(2));
    assertThat(upkeep(view)).as("PostgreSQL still waits for it").isEmpty();
    assertThat(upkeep(view.sync(Given.sync(1, Given.B, Given.C)))).isEmpty();
  }

  @Test
  @DisplayName("M9: a departing standby leaves the synchronous set, even if it is the last one")
  void aDepartingStandbyLeavesTheSynchronousSet() {
    Member leaving = B.voting(false).leaving(true);
    ViewBuilder view =
        serving()
            .members(A, leaving, W)
            .confirming(Given.B)
            .report(ReportBuilder.standby(Given.B))
            .report(primary(new SyncRule(1, List.of(Given.B))));
    assertThat(view.decide())
        .isEqualTo(
            new RoleDecision.Propose(
                new LedgerEvent.SyncSetChanged(
                    SyncSet.ALONE, dev.regent.protocol.event.SyncReason.REMOVED)));
  }

  private static ReportBuilder primary(SyncRule rule) {
    return ReportBuilder.primary(Given.A)
        .inForce(new NodeReport.Sync(Given.REVISION, rule, Given.lsn(450)));
  }

  private static Optional<LedgerEvent> upkeep(ViewBuilder view) {
    return MemberChangeDecision.decide(view.build())
        .map(decision -> ((RoleDecision.Propose) decision).event());
  }

  private static ViewBuilder serving() {
    return ViewBuilder.in(Given.primary());
  }

  private static SlotReport slot(boolean opinion) {
    return new SlotReport(
        Optional.empty(),
        true,
        0,
        Optional.of(Given.T1),
        100,
        opinion,
        Optional.empty(),
        Optional.empty());
  }

  private static Message.Hello hello(Voter voter) {
    NodeId node = voter.node();
    return new Message.Hello(
        voter.incarnation(),
        0,
        "hash",
        voter.machine(),
        Optional.empty(),
        Optional.of(Given.member(node)));
  }
}
