package dev.regent.controller.role.view;

import dev.regent.protocol.Revision;
import dev.regent.protocol.message.VoterHealth;
import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.report.WarningCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a voter keeps for its status and for its high-water mark. That mark records outside the
 * journal how far the journal has come, and so reveals a journal that has been rolled back. No role
 * decision depends on this record.
 *
 * @param committed the highest entry that the voter knows to be committed
 * @param warnings what the operator should fix on this node, with at most one warning for each code
 * @param voters the voters' health, as the leader last reported it
 * @param leaderFormat the newest ledger format that this voter's leader can read, if the leader
 *     said so (M17)
 */
public record VoterStatus(
    Revision committed,
    List<Warning> warnings,
    List<VoterHealth> voters,
    Optional<Integer> leaderFormat) {
  /** The initial value, with no known commit and no warnings. */
  public static final VoterStatus NONE =
      new VoterStatus(Revision.NONE, List.of(), List.of(), Optional.empty());

  public VoterStatus knowing(Revision more) {
    return more.isAbove(committed) ? new VoterStatus(more, warnings, voters, leaderFormat) : this;
  }

  public VoterStatus told(List<VoterHealth> health) {
    return new VoterStatus(committed, warnings, health, leaderFormat);
  }

  public VoterStatus withLeaderFormat(Optional<Integer> format) {
    return new VoterStatus(committed, warnings, voters, format);
  }

  /** Sets the warning for {@code code}, or clears it if {@code message} is empty. */
  public VoterStatus warning(WarningCode code, Optional<String> message) {
    return new VoterStatus(
        committed,
        Stream.concat(
                warnings.stream().filter(known -> !known.is(code)),
                message.map(text -> new Warning(code.text(), text)).stream())
            .toList(),
        voters,
        leaderFormat);
  }
}
