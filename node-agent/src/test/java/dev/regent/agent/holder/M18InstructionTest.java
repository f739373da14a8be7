package dev.regent.agent.holder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.TestInstruction;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.Term;
import dev.regent.protocol.message.Instruction;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("M18: an agent obeys an abridged Instruction only with the settings that it names")
class M18InstructionTest {
  @Test
  void theSettingsComeFromTheLastInstruction() {
    Node node = new Node().hears(instruction(11, 10)).hears(instruction(12, 10).abridged());
    assertThat(node.effects).contains(new AgentEffect.Obey(instruction(12, 10)));
  }

  @Test
  void withOtherSettingsTheInstructionIsNotObeyed() {
    Node node = new Node().hears(instruction(11, 10)).hears(instruction(12, 12).abridged());
    assertThat(node.state.order()).contains(instruction(11, 10));
  }

  @Test
  void aNewDaemonWithoutSettingsReportsNoLeaderSoThatItGetsThem() {
    Node node = new Node().hears(instruction(11, 10).abridged());
    assertThat(node.state.order()).isEmpty();
    assertThat(node.state.contact().leader()).isEmpty();
  }

  private static Instruction instruction(long index, long since) {
    Term term = new Term(3);
    String rules = "host all user%d 10.0.0.0/8 scram-sha-256\n".formatted(since).repeat(2000);
    return new TestInstruction(Node.SESSION, new Revision(term, index))
        .settings(
            Optional.of(
                new ServerSettings(new Revision(term, since), new TreeMap<>(), Optional.of(rules))))
        .build();
  }
}
