package dev.regent.controller.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.role.Given;
import dev.regent.controller.role.ReportBuilder;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("M14: settings enter the ledger only if every data node would accept them")
class M14SettingsTest {
  private static final Command SET = set("work_mem", "8MB");

  private final VoterCluster cluster = VoterCluster.formed();

  /** w leads, a serves and b follows. */
  @BeforeEach
  void serve() {
    Term term = cluster.leading(Given.W).term();
    cluster.reports(ReportBuilder.standby(Given.A).hearing(term, 0).build());
    cluster.reports(ReportBuilder.standby(Given.B).hearing(term, 0).build());
    cluster.run(Duration.ofMillis(1));
    Phase.Granted granted = (Phase.Granted) cluster.leading(Given.W).committed().state().phase();
    report(granted.token(), granted.timeline(), 2);
    cluster.run(Duration.ofMillis(1));
    assertThat(cluster.leading(Given.W).committed().state().phase())
        .isInstanceOf(Phase.Primary.class);
  }

  @Test
  @DisplayName("M14: each reporting data node validates a change, and the last approval commits it")
  void everyDataNodeIsAskedBeforeAChange() {
    List<Message.TrySettings> asked = ask(SET);
    assertThat(asked)
        .hasSize(2)
        .allSatisfy(
            one -> assertThat(one.settings().parameters()).containsEntry("work_mem", "8MB"));
    tried(Given.A, asked.getFirst());
    assertThat(cluster.leading(Given.W).pending()).isEmpty();
    tried(Given.B, asked.getFirst());
    assertThat(cluster.leading(Given.W).pending().orElseThrow().entry().event())
        .isEqualTo(
            new LedgerEvent.ParametersChanged(parameters("work_mem", "8MB"), List.of(), "ann"));
    cluster.deliver();
    assertThat(
            cluster
                .leading(Given.W)
                .committed()
                .state()
                .serverSettings()
                .map(ServerSettings::parameters))
        .contains(parameters("work_mem", "8MB"));
  }

  @Test
  @DisplayName("M14: a change that one node refuses is rejected with that node's reason")
  void oneRefusalIsEnough() {
    List<Message.TrySettings> asked = ask(SET);
    tried(Given.A, asked.getFirst());
    VoterStep step = tried(Given.B, asked.getFirst(), "no library x");
    assertThat(refusal(step).kind()).isEqualTo(Kind.INVALID);
    assertThat(refusal(step).message()).contains("nothing was changed", "b: no library x");
    assertThat(cluster.leading(Given.W).pending()).isEmpty();
  }

  @Test
  @DisplayName("M14: an answer to another request does not count, and a silent node is named")
  void anOldAnswerDoesNotCount() {
    List<Message.TrySettings> asked = ask(SET);
    tried(Given.A, asked.getFirst());
    var other = new Message.TrySettings(asked.getFirst().id() - 1, asked.getFirst().settings());
    tried(Given.B, other);
    assertThat(cluster.leading(Given.W).pending()).isEmpty();
    Phase.Primary primary = (Phase.Primary) cluster.leading(Given.W).committed().state().phase();
    cluster.now = cluster.now.plus(Duration.ofSeconds(4));
    report(primary.token(), primary.timeline(), 3);
    assertThat(cluster.steps.stream().flatMap(step -> refusals(step).stream()))
        .anySatisfy(refused -> assertThat(refused.message()).contains("[b] did not report"));
  }

  @Test
  @DisplayName("M14: an unsafe or invalid setting is refused without asking any node")
  void anUnsafeOrInvalidSettingIsRefusedAtOnce() {
    for (Command command :
        List.of(
            set("synchronous_standby_names", "x"),
            set("fsync", "off"),
            set("synchronous_commit", "local"),
            set("not a name", "1"),
            set("work_mem", "1\n2"),
            set("search_path", "x".repeat(ServerSettings.MAX_PARAMETERS_BYTES)))) {
      VoterStep step = cluster.give(Given.W, new VoterInput.Asked(3, command));
      assertThat(refusal(step).kind()).as("%s", command).isEqualTo(Kind.INVALID);
    }
    VoterStep unset =
        cluster.give(
            Given.W,
            new VoterInput.Asked(
                3, new Command.SetParameters(new TreeMap<>(), List.of("work_mem"), "ann")));
    assertThat(refusal(unset).kind()).isEqualTo(Kind.UNKNOWN);
  }

  @Test
  @DisplayName("a dry run is answered with its event, and nothing is proposed")
  void aTrialChangesNothing() {
    List<Message.TrySettings> asked = ask(new Command.Try(SET));
    tried(Given.A, asked.getFirst());
    VoterStep step = tried(Given.B, asked.getFirst());
    assertThat(step.effects())
        .contains(
            new Effect.Answer(
                3,
                new CommandResult.Possible(
                    new LedgerEvent.ParametersChanged(
                        parameters("work_mem", "8MB"), List.of(), "ann"))));
    assertThat(cluster.leading(Given.W).pending()).isEmpty();
  }

  private void report(Token token, TimelineId timeline, long sequence) {
    cluster.reports(
        ReportBuilder.primary(Given.A)
            .at(Given.at(timeline, 450))
            .lease(token)
            .promoted(new NodeReport.Promoted(token, timeline, Given.lsn(400)))
            .hearing(cluster.leading(Given.W).term(), 0)
            .sequence(sequence)
            .build());
  }

  private List<Message.TrySettings> ask(Command command) {
    VoterStep step = cluster.give(Given.W, new VoterInput.Asked(3, command));
    assertThat(cluster.leading(Given.W).pending()).isEmpty();
    return VoterCluster.sent(step).stream()
        .filter(Message.TrySettings.class::isInstance)
        .map(Message.TrySettings.class::cast)
        .toList();
  }

  private VoterStep tried(NodeId node, Message.TrySettings request, String... problems) {
    return cluster.tell(
        node, Given.W, new Message.SettingsTried(request.id(), node, List.of(problems)));
  }

  private static Command set(String name, String value) {
    return new Command.SetParameters(parameters(name, value), List.of(), "ann");
  }

  private static SortedMap<String, String> parameters(String name, String value) {
    return new TreeMap<>(Map.of(name, value));
  }

  private static CommandResult.Refused refusal(VoterStep step) {
    return refusals(step).getFirst();
  }

  private static List<CommandResult.Refused> refusals(VoterStep step) {
    return step.effects().stream()
        .filter(Effect.Answer.class::isInstance)
        .map(effect -> ((Effect.Answer) effect).result())
        .filter(CommandResult.Refused.class::isInstance)
        .map(CommandResult.Refused.class::cast)
        .toList();
  }
}
