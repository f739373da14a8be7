package dev.regent.controller.role.operation;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.MajorUpgradeCommand;
import java.util.Optional;
import java.util.function.Function;

/**
 * Words the advice in a refusal or in the status. It names a command only if that command would be
 * accepted now (I14), and finds that out by deciding the command as a trial. The refusal of such a
 * trial must not advise the same command again, or the recursion would not end.
 *
 * @param refusal decides a command in the current state, and returns why it is refused
 */
public record Advice(Function<Command, Optional<String>> refusal) {
  private static final String BY = "an operator";

  /** Advises a switchover, or says what prevents one. */
  public String switchoverFirst() {
    return first(new Command.Switchover(Optional.empty(), false, BY), "switchover", "a switchover");
  }

  /** Advises to end the pause, or says what prevents that. */
  public String resumeFirst() {
    return first(new Command.Resume(BY), "resume", "ending the pause");
  }

  /**
   * Advises to end the pause, or says what prevents that. This wording is for the status, so it
   * omits the "first" of {@link #resumeFirst}.
   */
  public String resume() {
    return refusal
        .apply(new Command.Resume(BY))
        .map("it cannot be resumed now: "::concat)
        .orElse("run regent resume to continue");
  }

  /** Advises availability mode, or says what prevents it. */
  public String availabilityFirst() {
    return first(
        new Command.SetMode(Optional.of(ProtectionMode.AVAILABILITY), Optional.empty(), BY),
        "set-mode --mode availability",
        "a change to availability mode");
  }

  /** Advises the timing profile {@code fast}, or says what prevents it. */
  public String fastProfileFirst() {
    return first(
        new Command.SetProfile(ProfileName.FAST, BY),
        "set-profile fast",
        "a change of the profile");
  }

  /**
   * Offers a failover as an alternative. As with the other {@code or} methods, the text is empty if
   * the command would be refused.
   */
  public String orFailover() {
    return or(new Command.Failover(Optional.empty(), false, BY), "failover");
  }

  /** Offers a failover as the way to promote a node that a switchover refuses (A5). */
  public String orFailoverTo(NodeId node) {
    return or(
        new Command.Failover(Optional.of(node), false, BY),
        "failover --target %s to promote it anyway".formatted(node));
  }

  /** Offers the removal of a node as an alternative. */
  public String orRemove(NodeId node) {
    return or(new Command.RemoveNode(node, BY), "remove-node --node " + node);
  }

  /** Offers giving the node a vote as an alternative. */
  public String orGiveVote(NodeId node) {
    return or(new Command.SetVote(node, true, BY), "give-vote --node " + node);
  }

  /** Offers to discard the restore as an alternative. */
  String orDiscard() {
    return or(new Command.DiscardRestore(BY), "restore --discard");
  }

  /** Advises the command that ends an online upgrade in its current stage. */
  String endUpgradeFirst() {
    return refusal.apply(new MajorUpgradeCommand.KeepUpgrade(BY)).isEmpty()
        ? "run regent upgrade-postgres --finish first"
        : first(new MajorUpgradeCommand.AbortUpgrade(BY), "upgrade-postgres --abort", "ending it");
  }

  /** Returns the command that lets a node be promoted again. It is accepted in every state. */
  public static String include(NodeId node, NodeTags tags) {
    return "regent set-node --node "
        + node
        + (tags.neverPrimary() ? " --never-primary no" : "")
        + (tags.maintenance() ? " --maintenance no" : "")
        + (tags.delay().isPresent() ? " --delay 0" : "");
  }

  private String first(Command command, String line, String action) {
    return refusal
        .apply(command)
        .map(why -> "%s is not possible now: %s".formatted(action, why))
        .orElseGet(() -> "run regent %s first".formatted(line));
  }

  private String or(Command command, String line) {
    return refusal.apply(command).isEmpty() ? ", or run regent " + line : "";
  }
}
