package dev.regent.controller.http;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import dev.regent.controller.http.backup.BackupAccess;
import dev.regent.controller.http.backup.RepositoryCheck;
import dev.regent.controller.http.request.BackupBodies;
import dev.regent.controller.http.request.BodyFields;
import dev.regent.controller.http.request.Caller;
import dev.regent.controller.http.request.JsonBody;
import dev.regent.controller.http.view.text.Words;
import dev.regent.protocol.DatabaseName;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The requests about backups that a data node answers itself, without the ledger. */
record BackupRoutes(DatabaseAccess access, HttpOptions options, CommandRoute commands) {
  static final String LIST = "backups";
  static final String CHECK = "backup-repository";

  CompletionStage<HttpResponse> list(HttpRequest request, DatabaseName database) {
    boolean refresh = request.getUri().query().get("refresh").equals(Optional.of("true"));
    return with(
        database,
        backups -> CompletableFuture.completedFuture(Reply.json(200, backups.list(refresh))));
  }

  CompletionStage<HttpResponse> check(HttpRequest request, DatabaseName database) {
    Caller caller = options.door().caller(request);
    return commands.posted(
        request,
        CommandGate.Limit.COMMAND,
        body ->
            switch (JsonBody.parse(body)) {
              case JsonBody.Invalid(var problem) -> invalid(problem);
              case JsonBody.Valid(var fields) -> check(database, new BodyFields(fields, caller));
            });
  }

  private CompletionStage<HttpResponse> check(DatabaseName database, BodyFields fields) {
    RepositoryCheck check = BackupBodies.check(fields);
    if (!fields.problems().isEmpty()) {
      return invalid(Words.problems(fields.problems()));
    }
    return with(database, backups -> backups.check(check).thenApply(BackupRoutes::answer));
  }

  private static HttpResponse answer(RepositoryCheck.Outcome outcome) {
    return switch (outcome) {
      case RepositoryCheck.Passed passed -> Reply.json(200, passed);
      case RepositoryCheck.Failed(var message) -> Reply.error(412, "unfit", message);
    };
  }

  private CompletionStage<HttpResponse> with(
      DatabaseName database, Function<BackupAccess, CompletionStage<HttpResponse>> answer) {
    String none = "this node runs no PostgreSQL for %s; ask a data node".formatted(database);
    return access
        .backups(database)
        .map(answer)
        .orElseGet(() -> CompletableFuture.completedFuture(Reply.error(409, "conflict", none)));
  }

  private static CompletionStage<HttpResponse> invalid(String message) {
    return CompletableFuture.completedFuture(Reply.error(400, "invalid", message));
  }
}
