package dev.regent.controller.http;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import dev.regent.controller.http.request.BodyFields;
import dev.regent.controller.http.request.Caller;
import dev.regent.controller.http.request.JsonBody;
import dev.regent.controller.http.request.UpgradeBodies;
import dev.regent.controller.http.upgrade.UpgradeCheck;
import dev.regent.controller.http.view.text.Words;
import dev.regent.protocol.DatabaseName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The check before an upgrade of PostgreSQL, which a data node answers without the ledger. */
record UpgradeRoute(DatabaseAccess access, HttpOptions options, CommandRoute commands) {
  static final String PATH = "upgrade-check";

  CompletionStage<HttpResponse> answer(HttpRequest request, DatabaseName database) {
    Caller caller = options.door().caller(request);
    return commands.posted(
        request,
        CommandGate.Limit.COMMAND,
        body ->
            switch (JsonBody.parse(body)) {
              case JsonBody.Invalid(var problem) -> error(400, "invalid", problem);
              case JsonBody.Valid(var fields) -> check(database, new BodyFields(fields, caller));
            });
  }

  private CompletionStage<HttpResponse> check(DatabaseName database, BodyFields fields) {
    UpgradeCheck check = UpgradeBodies.check(fields);
    if (!fields.problems().isEmpty()) {
      return error(400, "invalid", Words.problems(fields.problems()));
    }
    String none = "this node runs no PostgreSQL for %s; ask a data node".formatted(database);
    return access
        .upgrades(database)
        .map(node -> node.check(check).thenApply(answer -> Reply.json(200, answer)))
        .orElseGet(() -> error(409, "conflict", none));
  }

  private static CompletionStage<HttpResponse> error(int status, String name, String message) {
    return CompletableFuture.completedFuture(Reply.error(status, name, message));
  }
}
