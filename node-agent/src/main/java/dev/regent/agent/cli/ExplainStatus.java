package dev.regent.agent.cli;

import java.util.List;
import java.util.stream.Stream;

/**
 * {@code regent explain} without a code: why things are as they are. Who could take over is the
 * leader's own verdict, by a dry run, so no rule stands here a second time.
 */
final class ExplainStatus extends Asking {
  ExplainStatus(Syntax syntax) {
    super(syntax, "");
  }

  @Override
  int run(Request request, Choice.Made.One database) {
    return showStatus(request, database, status -> text(request, database, status));
  }

  private static String text(Request request, Choice.Made.One database, Json status) {
    StatusText shown = new StatusText(status, List.of(), request.terminal().colour());
    StringBuilder text = new StringBuilder(shown.headline()).append('\n');
    shown.remarks(text);
    if (status.is("quorum") && status.shown("phase").equals("primary")) {
      text.append("\nWho could take over by a switchover now:\n");
      status.objects("nodes").stream()
          .filter(node -> node.shown("role").equals("standby"))
          .map(node -> node.shown("node"))
          .forEach(
              node -> text.append("  %s: %s\n".formatted(node, verdict(request, database, node))));
    }
    codes(status)
        .distinct()
        .map(ExplainCommand::meanings)
        .filter(meaning -> !meaning.isEmpty())
        .forEach(meaning -> text.append('\n').append(meaning));
    return text.toString();
  }

  private static String verdict(Request request, Choice.Made.One database, String node) {
    String body = new JsonText().text("target", node).flag("dryRun", true).end();
    return switch (request.nodes().command(database.path() + "/switchover", body)) {
      case NodeReply.Answered answer when answer.code() == 200 -> "yes";
      case NodeReply.Answered answer when answer.error().equals("unfit") ->
          "no, " + answer.message();
      case NodeReply.Answered answer -> "not known, " + answer.message();
      case NodeReply.Silent _, NodeReply.Unreachable _ -> "not known, no node answers";
    };
  }

  private static Stream<String> codes(Json status) {
    if (!status.is("quorum")) {
      return Stream.of("no-quorum");
    }
    return Stream.concat(
        Stream.of("phase", "revokeReason", "waitingFor")
            .flatMap(name -> status.text(name).stream()),
        status.objects("nodes").stream()
            .filter(node -> node.is("reportFresh"))
            .flatMap(node ->
                Stream.concat(node.object("problem").stream(), node.objects("warnings").stream()))
            .map(one -> one.shown("code")));
  }
}
