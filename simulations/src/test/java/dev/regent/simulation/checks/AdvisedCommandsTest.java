package dev.regent.simulation.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdvisedCommandsTest {
  @Test
  void commandsAreFoundWithTheirOptionsAndAlternatives() {
    assertThat(
            AdvisedCommands.in(
                "run regent switchover first, or regent restart --node db-2, which stops writes;"
                    + " regent upgrade-postgres --switch or --abort. Try regent set-profile fast."))
        .containsExactly(
            "switchover",
            "restart --node db-2",
            "upgrade-postgres --switch",
            "upgrade-postgres --abort",
            "set-profile fast");
  }

  @Test
  void referencesAndLaterStepsAreNotAdviceForThisState() {
    assertThat(
            AdvisedCommands.in(
                "regent status shows why; see regent set-mode. Run regent pause and then regent"
                    + " resume. Load it with regent restart once the cluster is redundant"))
        .containsExactly("pause");
  }

  @Test
  void everyAttemptIsACommandAndIncompleteAdviceIsNot() {
    assertThat(AdvisedCommands.attempts(List.of(new NodeId("a"))))
        .allSatisfy(line -> assertThat(TypedCommand.of(line, 17)).as(line).isPresent());
    assertThat(TypedCommand.of("set-node", 17)).isEmpty();
  }
}
