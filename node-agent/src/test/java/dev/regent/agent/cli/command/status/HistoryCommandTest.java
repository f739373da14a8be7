package dev.regent.agent.cli.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.ScriptedNode;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryCommandTest {
  private static final String HISTORY =
      """
      {'name':'orders','answeredBy':'a','quorum':true,'quorumReason':'','missing':true,
      'entries':[{'revision':'3.18','event':'primary-revoked','node':'a','reason':'silent',
      'why':'it was silent','details':'token 2.9','at':'2026-01-02T03:04:05.678Z',
      'phase':'revoked'},{'revision':'3.17','event':'leader-elected','node':'w',
      'reason':null,'why':'no leader','details':'w decides','at':'2026-01-02T03:04:04Z',
      'phase':'primary'}]}\
      """
          .replace("\n", "")
          .replace('\'', '"');

  private final ScriptedNode node = new ScriptedNode().withOrders();

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void eachTransitionIsShownWithItsReason() {
    node.on("GET /api/v1/databases/orders/history?limit=20", 200, HISTORY);

    Cli.Run run = Cli.run("history", "--url", node.url());

    assertThat(run.code()).isEqualTo(ExitCodes.OK);
    assertThat(run.out())
        .isEqualTo(
            """
            AT (UTC)                 REVISION  EVENT            NODE
            2026-01-02 03:04:05.678  3.18      primary-revoked  a
                it was silent
                token 2.9
            2026-01-02 03:04:04      3.17      leader-elected   w
                no leader
                w decides
            Older events are not stored on any of the nodes that answered.
            """);
  }

  @Test
  void noLineIsWiderThanATerminal() {
    String why = "a standby caught up, " + "and so on ".repeat(30);
    node.on(
        "GET /api/v1/databases/orders/history?limit=20", 200, HISTORY.replace("no leader", why));

    Cli.Run run = Cli.run("history", "--url", node.url());

    assertThat(run.out().lines()).allMatch(line -> line.length() <= 80);
    assertThat(run.out().replaceAll("\\s+", " ")).contains(why.strip());
  }

  @Test
  void theFirstTransitionHasNoTime() {
    node.on(
        "GET /api/v1/databases/orders/history?limit=20",
        200,
        HISTORY.replace("2026-01-02T03:04:04Z", "1970-01-01T00:00:00Z"));

    assertThat(Cli.run("history", "--url", node.url()).out())
        .contains("\n-                        3.17      leader-elected");
  }

  /** Each node was down once: a lacks entries 2 and older, and b lacks entry 1. */
  @Test
  void theGapsOfOneNodeAreFilledByTheOthers() {
    try (ScriptedNode b = new ScriptedNode().withOrders();
        ScriptedNode w = new ScriptedNode().withOrders()) {
      String from2 = "GET /api/v1/databases/orders/history?limit=3&from=1.2";
      String from1 = "GET /api/v1/databases/orders/history?limit=2&from=1.1";
      node.on("GET /api/v1/databases/orders/history?limit=5", 200, page("'1.2'", "2.4", "2.3"))
          .on(from2, 200, page("'1.2'"))
          .on(from1, 200, page("null", "1.1"));
      b.on("GET /api/v1/databases/orders/history?limit=5", 503, "")
          .on(from2, 200, page("'1.1'", "1.2"))
          .on(from1, 200, page("'1.1'"));
      w.on("GET /api/v1/databases/orders/history?limit=5", 503, "");
      String all = String.join(",", node.url(), b.url(), w.url());

      Cli.Run people = Cli.run("history", "--limit", "5", "--url", all);
      Cli.Run script = Cli.run("history", "--limit", "5", "--json", "--url", all);

      assertThat(people.out()).containsSubsequence("2.4", "2.3", "1.2", "1.1");
      assertThat(people.out()).doesNotContain("Older events");
      assertThat(script.out()).isEqualTo(page("null", "2.4", "2.3", "1.2", "1.1") + "\n");
    }
  }

  private static String page(String next, String... revisions) {
    String entries =
        Stream.of(revisions)
            .map(
                "{'revision':'%s','event':'promoted','node':null,'why':'','details':''}"::formatted)
            .collect(Collectors.joining(","));
    return ("{'name':'orders','quorum':true,'cell':{'dataNodes':['a']},'missing':%s,'next':%s,"
            + "'entries':[%s]}")
        .formatted(!next.equals("null"), next, entries)
        .replace('\'', '"');
  }

  @Test
  void theLimitIsPassedOn() {
    node.on("GET /api/v1/databases/orders/history?limit=7", 200, HISTORY);

    Cli.Run run = Cli.run("history", "--limit", "7", "--json", "--url", node.url());

    assertThat(run.out()).isEqualTo(HISTORY + "\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1001", "ten", "-1", "12345678901"})
  void aLimitThatMakesNoSenseIsRefusedBeforeAnybodyIsAsked(String limit) {
    Cli.Run run = Cli.run("history", "--limit=" + limit, "--url", node.url());

    assertThat(run.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.err()).contains("1 to 1000, got: " + limit);
  }
}
