package dev.regent.controller.role.command;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.choice.FirstGrant;
import dev.regent.controller.role.choice.HandOver;
import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.site.SiteState;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Promotion;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The leader's decisions about a second site (X1 to X3). The epoch is a number that increases each
 * time the primary role moves between the sites, and it determines which site is active (see {@link
 * SiteState}).
 */
public final class SiteRules {
  private SiteRules() {}

  public static boolean isElsewhere(RoleView view, NodeId node) {
    return view.state().site().isPresent() && !view.dataNodes().contains(node);
  }

  static Verdict heard(RoleView view, Command.RecordSite told) {
    boolean mayChange =
        switch (view.state().phase()) {
          case Phase.Paused _, Phase.Resuming _, Phase.Bootstrapping _ -> false;
          case Phase.Vacant _, Phase.Standby _, Phase.Primary _ -> true;
          case Phase.Granted _, Phase.SwitchingOver _, Phase.Revoked _ ->
              view.state().site().isPresent();
        };
    if (!mayChange) {
      return CommandRules.conflict(view, "the second site cannot be changed now");
    }
    if (view.state().site().isEmpty()) {
      return begin(view);
    }
    SiteState site = view.state().site().get();
    return told.report()
        .filter(report -> report.misfit(site, view.state().systemId()).isEmpty())
        .filter(report -> !site.hearing(report).equals(site))
        .<Verdict>map(report ->
            new Verdict.Do(
                new LedgerEvent.SiteChanged(
                    site.hearing(report),
                    Optional.of(report.systemId()),
                    told.by() + " heard it from the other site")))
        .orElseGet(() ->
            CommandRules.refuse(Kind.UNKNOWN, "the report from the other site changes nothing"));
  }

  /**
   * Records the site in the ledger for the first time. A newly formed cluster cannot know whether
   * the other site is serving, so it starts as the standby site (X1).
   */
  private static Verdict begin(RoleView view) {
    boolean isNew = view.state().phase() instanceof Phase.Vacant;
    if (!isNew && view.settings().site().filter(site -> site.number() != 1).isPresent()) {
      // If this were allowed, the running cluster would start as the active site in epoch 2, and
      // would depose a site 1 that serves in epoch 1. A cluster that was merely restored from a
      // backup could then depose the real one (X3).
      return CommandRules.refuse(
          Kind.UNFIT,
          "a running cluster can only become site 1; create site 2 with empty directories");
    }
    return view.settings()
        .site()
        .map(site -> SiteState.first(site.number(), isNew))
        .<Verdict>map(site ->
            new Verdict.Do(
                new LedgerEvent.SiteChanged(
                    site, Optional.empty(), "the configuration names a second site")))
        .orElseGet(() ->
            CommandRules.refuse(
                Kind.UNFIT,
                "the coordinator %s has no site in its configuration; add it, and restart it"
                    .formatted(view.self())));
  }

  public static Verdict switchover(RoleView view, Phase.Primary primary, Command.Switchover order) {
    NodeId target = order.target().orElseThrow();
    Optional<NodeReport> report = view.fresh(primary.holder());
    Optional<String> unfit =
        report.flatMap(NodeReport::warnings).orElse(List.of()).stream()
            .filter(warning -> warning.is(WarningCode.OTHER_SITE))
            .map(NodeReport.Warning::message)
            .findFirst()
            .or(() -> behind(report, target));
    return unfit.isEmpty()
        ? new Verdict.Do(
            new LedgerEvent.SwitchoverStarted(target, order.immediateOnBound(), order.by()))
        : CommandRules.refuse(
            Kind.UNFIT, "cannot switch over to %s: %s".formatted(target, unfit.get()));
  }

  /**
   * Returns why the target at the other site is not ready, if it does not stream from the primary
   * or is too far behind. A switchover to such a target would probably be aborted, so the command
   * is refused at once.
   */
  private static Optional<String> behind(Optional<NodeReport> primary, NodeId target) {
    Optional<Lsn> received =
        primary.stream()
            .flatMap(one -> one.postgres().walSenders().stream())
            .filter(sender -> sender.node().equals(target) && sender.isStreaming())
            .map(sender -> sender.flushed())
            .max(Lsn::compareTo);
    if (received.isEmpty()) {
      return Optional.of("it does not stream from the primary");
    }
    long most = SwitchoverRules.MAX_SWITCHOVER_LAG_BYTES;
    return primary
        .map(one -> one.postgres().flushed().lsn().value() - received.get().value())
        .filter(lag -> lag > most)
        .map(lag -> "it is %d bytes behind; the limit is %d".formatted(lag, most));
  }

  /**
   * Proposes the next epoch, which makes the other site the active one (X2). The primary has
   * stopped, so no WAL follows {@code end}.
   */
  public static RoleDecision handOver(RoleView view, WalPosition end) {
    return new RoleDecision.Propose(
        new LedgerEvent.SiteChanged(
            view.state().site().orElseThrow().handingOver(end),
            Optional.empty(),
            "the primary shut down cleanly"));
  }

  /** Checks an operator's command to force this standby site to take over (X3). */
  static Verdict force(RoleView view, Command.Failover order) {
    Optional<NodeReport> best = best(view, fit(view));
    if (best.isEmpty()) {
      return CommandRules.refuse(
          Kind.UNFIT, "no node here has a copy that could serve; see status");
    }
    if (order.target().isPresent()) {
      return CommandRules.refuse(
          Kind.INVALID, "a site takes over with its best node; name no target");
    }
    String loss =
        "what the other site wrote after %s is lost".formatted(best.get().postgres().rank());
    return order.acceptDataLoss()
        ? new Verdict.Do(
            new LedgerEvent.SiteChanged(
                view.state().site().orElseThrow().forced(),
                Optional.empty(),
                "forced by %s; %s".formatted(order.by(), loss)))
        : CommandRules.refuse(
            Kind.UNFIT,
            "this site is a standby: switch over at the other one. If that is surely down, "
                + loss
                + " with --accept-data-loss");
  }

  /**
   * Grants the primary role to the best node, once the epoch makes this site the active one and its
   * nodes have stopped following the other site.
   */
  public static RoleDecision whileStandby(RoleView view) {
    if (!view.state().site().orElseThrow().isActive()) {
      return new RoleDecision.Hold(Reason.STEADY);
    }
    List<NodeReport> fit = fit(view);
    boolean allStand = fit.stream().allMatch(report -> report.obeyed().equals(view.revision()));
    return best(
            view, fit.stream().filter(report -> allStand && HandOver.hasAll(view, report)).toList())
        .map(best -> FirstGrant.grant(view, best, fit))
        .orElseGet(() -> new RoleDecision.Hold(Reason.WAITING_FOR_LAST_WAL));
  }

  /**
   * Selects the best node to promote. Nodes on an abandoned timeline, which this site began after
   * the other site had already taken over, come last, even though that timeline may have the
   * highest number. Among the others, a node that an operator has excluded from promotion is chosen
   * only if no other qualifies.
   */
  private static Optional<NodeReport> best(RoleView view, List<NodeReport> fit) {
    List<NodeReport> current =
        fit.stream().filter(one -> !HandOver.isAbandoned(view, one)).toList();
    List<NodeReport> willing =
        current.stream().filter(one -> view.state().tags(one.session().node()).mayLead()).toList();
    return Stream.of(willing, current, fit)
        .flatMap(some -> Candidates.best(view, some).stream())
        .findFirst();
  }

  private static List<NodeReport> fit(RoleView view) {
    return view.dataNodes().stream()
        .flatMap(node -> view.fresh(node).stream())
        .filter(report -> Candidates.isFit(report) && Candidates.isOurs(report, view.state()))
        .toList();
  }

  /**
   * Returns a node's desired state at the standby site. A diverged node is reinitialized and not
   * rewound, so that its old data directory keeps this site's own writes in full (D1).
   */
  public static Desired desired(DatabaseState state, Phase.Standby standby, NodeId node) {
    SiteState site = state.site().orElseThrow();
    return site.upstream()
        .map(primary ->
            new Promotion(
                primary.node(),
                new Token(Revision.NONE),
                primary.promotedAt().timeline(),
                primary.promotedAt().lsn()))
        .<Desired>map(primary ->
            new Desired.Follow(
                primary,
                state.systemId().orElseThrow(),
                Remedy.COPY,
                true,
                Optional.empty(),
                Optional.empty()))
        .or(() ->
            standby
                .token()
                .filter(_ -> standby.holder().equals(Optional.of(node)))
                .map(Desired.Yield::new))
        .orElseGet(Desired.Stand::new);
  }
}
