package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.http.RunningServer.Answer;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.state.Phase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends commands as scripts for Patroni do. */
class PatroniCommandsTest {
  private static final String BY = "a tool, by Patroni's API";

  /** The content type that curl sends by default. */
  private static final String FORM = "application/x-www-form-urlencoded";

  private static RunningServer server;

  @BeforeAll
  static void start() {
    server = new RunningServer();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void aServes() {
    server.access.asked.clear();
    server.access.whenAsked = () -> {};
    server.access.become(Samples.primary(), Reports.primary(), 100);
    server.access.result =
        CompletableFuture.completedFuture(new CommandResult.Accepted(Samples.REVISION));
  }

  @Test
  void aSwitchoverIsAnsweredWhenTheNewPrimaryServes() {
    server.access.whenAsked = () -> serves(Samples.SESSION_B);

    Answer answer = post("/switchover", "{\"leader\":\"a\",\"candidate\":\"b\"}");

    assertThat(answer.body()).isEqualTo("Successfully switched over to \"b\"");
    assertThat(answer.code()).isEqualTo(200);
    assertThat(server.access.asked)
        .containsExactly(new Command.Switchover(Optional.of(Samples.B), false, BY));
  }

  @Test
  void aSwitchoverThatLeftThePrimaryWhereItWasFailed() {
    Answer answer = post("/switchover", "{\"leader\":\"a\"}");

    assertThat(answer.code()).isEqualTo(503);
    assertThat(answer.body()).startsWith("a stayed the primary");
  }

  @Test
  void aPromotedNodeThatNeverAdmitsClientsIsNoSuccess() {
    server.access.whenAsked =
        () -> server.access.passing.add(servedBy(Reports.primary().of(Samples.SESSION_B).closed()));

    assertThat(post("/switchover", "{\"leader\":\"a\"}").body()).startsWith("a stayed the primary");
  }

  @Test
  void anotherPrimaryThanTheCandidateIsNamed() {
    server.access.whenAsked = () -> serves(new Session(new NodeId("c"), 1, 1));

    assertThat(post("/failover", "{\"candidate\":\"b\"}").body())
        .isEqualTo("Failed over to \"c\" instead of \"b\"");
  }

  @Test
  void aRestartIsNotAnsweredWhileTheServerIsDown() {
    VoterState down = servedBy(Reports.primary().with(PostgresStatus.STOPPED));
    server.access.whenAsked = () -> server.access.passing.addAll(List.of(down, down, down));

    assertThat(post("/restart", "").code()).isEqualTo(200);
    assertThat(server.access.passing).isEmpty();
  }

  @Test
  void aRestartThatAPromotionOvertakesHasFailed() {
    serves(Samples.SESSION_B);
    server.access.whenAsked = () -> serves(Samples.SESSION_A);

    assertThat(post("/restart", "").body()).startsWith("restart failed");
  }

  @Test
  void aFailoverNamesItsCandidate() {
    server.access.whenAsked = () -> serves(Samples.SESSION_B);

    assertThat(post("/failover", "{\"candidate\":\"b\"}").body())
        .isEqualTo("Successfully failed over to \"b\"");
    assertThat(server.access.asked)
        .containsExactly(new Command.Failover(Optional.of(Samples.B), false, BY));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/switchover | {} | 400 | only from a specific leader",
        "/switchover | {\"leader\":\"b\"} | 412 | leader name does not match: a is the primary",
        "/switchover | {\"leader\":\"a\",\"scheduled_at\":\"2030-01-01T00:00\"} | 422 | its zone",
        "/switchover | leader=a | 400 | the body is not JSON",
        "/failover | {} | 400 | only to a specific candidate",
        "/restart | {\"role\":\"replica\"} | 400 | condition role is not supported",
        "/restart | {\"scheduled_at\":\"2030-01-01T00:00Z\"} | 400 | Unknown filter",
        "/restart | {\"schedule\":null} | 422 | schedule must be",
        "/restart | {\"timeout\":\"soon\"} | 400 | positive number of seconds",
        "/restart | [{\"role\":\"replica\"}] | 400 | must be a JSON object",
        "/switchover | {\"leader\":\"a\",\"candidate\":\"b.example\"} | 412 | does not exist",
        "/failover | {\"leader\":\"b\",\"candidate\":\"a\"} | 412 | leader name does not match",
      })
  void whatIsNotUnderstoodIsRefusedBeforeAnythingIsDone(
      String path, String body, int code, String words) {
    Answer answer = post(path, body);

    assertThat(answer.code()).isEqualTo(code);
    assertThat(answer.body()).contains(words);
    assertThat(server.access.asked).isEmpty();
  }

  @Test
  void aNodeIsRestartedReloadedAndReinitialized() {
    assertThat(post("/restart", "").body()).isEqualTo("restarted successfully");
    assertThat(post("/reload", "").code()).isEqualTo(202);
    assertThat(post("/reinitialize", "{\"force\":true}").body()).isEqualTo("reinitialize started");

    assertThat(server.access.asked)
        .containsExactly(
            task(NodeTask.Kind.RESTART), task(NodeTask.Kind.RELOAD), task(NodeTask.Kind.COPY));
  }

  @ParameterizedTest
  @CsvSource({"/switchover, 412", "/reinitialize, 503"})
  void aRefusalHasPatronisCode(String path, int code) {
    server.access.result =
        CompletableFuture.completedFuture(
            new CommandResult.Refused(CommandResult.Kind.CONFLICT, "b lags"));

    Answer answer = post(path, "{\"leader\":\"a\"}");

    assertThat(answer.code()).isEqualTo(code);
    assertThat(answer.body()).isEqualTo("b lags");
  }

  @Test
  void theConfigurationIsChangedAsAWholeOrNotAtAll() {
    Answer answer =
        patch(
            "{\"pause\":true,\"synchronous_mode_strict\":true,"
                + "\"postgresql\":{\"parameters\":{\"work_mem\":\"8MB\",\"jit\":null}}}");

    List<Command> commands =
        List.of(
            new Command.SetParameters(new TreeMap<>(Map.of("work_mem", "8MB")), List.of("jit"), BY),
            new Command.SetMode(Optional.of(ProtectionMode.PROTECTION), Optional.empty(), BY),
            new Command.Pause(BY));
    assertThat(answer.json().get("ttl").asDouble()).isEqualTo(4.0);
    assertThat(server.access.asked.subList(0, 3))
        .containsExactlyElementsOf(commands.stream().map(Command.Try::new).toList());
    assertThat(server.access.asked.subList(3, 6)).containsExactlyElementsOf(commands);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"True\"", "\"ON\"", "\"yes\"", "1", "true"})
  void booleansAreReadAsPatroniReadsThem(String yes) {
    patch("{\"synchronous_mode\":%1$s,\"synchronous_mode_strict\":%1$s}".formatted(yes));
    patch("{\"pause\":%s}".formatted(yes));

    assertThat(server.access.asked)
        .containsExactly(
            new Command.SetMode(Optional.of(ProtectionMode.PROTECTION), Optional.empty(), BY),
            new Command.Pause(BY));
  }

  @Test
  void aCountAloneLeavesTheModeAsItIsAndNullRestoresTheDefault() {
    patch("{\"synchronous_node_count\":\"2\"}");
    patch("{\"synchronous_mode\":\"Quorum\",\"synchronous_node_count\":null}");

    assertThat(server.access.asked)
        .containsExactly(
            new Command.SetMode(Optional.empty(), Optional.of(2), BY),
            new Command.SetMode(Optional.of(ProtectionMode.AVAILABILITY), Optional.of(1), BY));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'synchronous_mode':'enabled'}",
        "{'synchronous_mode_strict':'quorum'}",
        "{'synchronous_node_count':'two'}",
        "{'pause':'t'}",
        "{'pause':[true]}",
        "{'pause':true,'pause':false}",
        "{'pause':true}{'pause':false}",
        "{'postgresql':'pg_hba'}",
        "{'postgresql':{'parameters':['work_mem']}}",
        "{'postgresql':{'parameters':{'shared_preload_libraries':['a','b']}}}",
        "{'postgresql':{'pg_hba':'local all all peer'}}",
        "{'postgresql':{'pg_hba':[{'type':'local'}]}}"
      })
  void aValueThatWouldBeMisreadIsRefused(String body) {
    assertThat(patch(body.replace('\'', '"')).code()).isEqualTo(400);
    assertThat(server.access.asked).isEmpty();
  }

  @Test
  void theCandidateIsReadAsPatroniReadsIt() {
    server.access.result =
        CompletableFuture.completedFuture(
            new CommandResult.Refused(CommandResult.Kind.CONFLICT, "not now"));

    post("/switchover", "{\"leader\":\"a\",\"member\":\"b\"}");
    post("/failover", "{\"leader\":\"a\",\"candidate\":\"b\"}");
    post("/switchover", "{\"leader\":\"a\",\"candidate\":null}");

    Command toB = new Command.Switchover(Optional.of(Samples.B), false, BY);
    assertThat(server.access.asked)
        .containsExactly(toB, toB, new Command.Switchover(Optional.empty(), false, BY));
  }

  @Test
  void aSettingThatIsNotChangedHereIsNamedAndNothingIsDone() {
    Answer answer = patch("{\"pause\":true,\"ttl\":30,\"postgresql\":{\"use_slots\":true}}");

    assertThat(answer.code()).isEqualTo(400);
    assertThat(answer.body()).contains("ttl, postgresql.use_slots");
    assertThat(server.access.asked).isEmpty();
  }

  @Test
  void aPageOfAnotherSiteIsRefusedHereToo() {
    String answer =
        new RawRequests(server.address)
            .send(
                "POST /switchover HTTP/1.1",
                "Host: 10.0.0.1:7480",
                "Origin: http://evil.example",
                "Content-Length: 0");

    assertThat(answer).startsWith("HTTP/1.1 403 ");
    assertThat(server.access.asked).isEmpty();
  }

  @Test
  void aCommandNeedsItsOwnHttpMethod() {
    assertThat(server.get("/switchover").code()).isEqualTo(405);
    assertThat(server.get("/config").code()).isEqualTo(200);
  }

  private static void serves(Session session) {
    server.access.become(servedBy(Reports.primary().of(session)));
  }

  private static VoterState servedBy(Reports primary) {
    return Samples.voter(
        Samples.A,
        Samples.following(Optional.of(Samples.W), 100),
        new Phase.Primary(new Token(Samples.REVISION), primary.session(), Samples.TIMELINE),
        Observations.EMPTY.with(primary.build(), Samples.NOW));
  }

  private static Command task(NodeTask.Kind kind) {
    return new Command.RunTask(Optional.of(new NodeId("a")), kind, Optional.empty(), BY);
  }

  private static Answer post(String path, String body) {
    return server.send("POST", path, body, FORM);
  }

  private static Answer patch(String body) {
    return server.send("PATCH", "/config", body, FORM);
  }
}
