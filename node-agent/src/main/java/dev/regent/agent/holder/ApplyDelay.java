package dev.regent.agent.holder;

import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import java.time.Duration;
import java.util.List;

/**
 * Determines how long a node delays the replay of WAL. The delay persists through changes of the
 * primary. It ends on a node that is to become the primary, which first applies all of its WAL.
 */
public final class ApplyDelay {
  private ApplyDelay() {}

  /** Returns the node's delay, or zero if it applies WAL immediately. */
  public static Duration of(Instruction instruction, NodeId self) {
    return instruction.members().stream()
        .flatMap(List::stream)
        .filter(member -> member.node().equals(self))
        .filter(_ -> !(instruction.desired() instanceof Desired.Holding))
        .map(Member::tags)
        .flatMap(tags -> tags.flatMap(NodeTags::delay).stream())
        .findFirst()
        .orElse(Duration.ZERO);
  }
}
