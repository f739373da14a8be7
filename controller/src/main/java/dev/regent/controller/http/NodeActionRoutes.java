package dev.regent.controller.http;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.TlsSessionInfo;
import akka.util.ByteString;
import dev.regent.config.settings.AccessRole;
import dev.regent.controller.http.request.Caller;
import dev.regent.controller.http.security.NodeAction;
import dev.regent.controller.http.security.NodeJson;
import dev.regent.controller.http.security.NodeRequest;
import dev.regent.controller.task.LastResult;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.KeyDigest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Answers the requests of {@link NodeAction}. Each runs on a thread of its own, because it may
 * block.
 */
final class NodeActionRoutes {
  private static final int MOST_AT_ONCE = 16;

  private final DatabaseAccess access;
  private final HttpAuthenticator door;
  private final CommandGate gate;

  /**
   * Limits the concurrent requests for each role separately, so that callers with a lower role
   * cannot crowd out those with a higher one.
   */
  private final Map<Optional<AccessRole>, Semaphore> working = new ConcurrentHashMap<>();

  /**
   * The last rendered list of node keys. Unauthenticated clients may request it, so all responses
   * share one copy in memory.
   */
  private final LastResult<Object, ByteString> nodeKeys = new LastResult<>(Reply::bytes);

  private record Link(String role) {}

  private record Login(String code) {}

  NodeActionRoutes(DatabaseAccess access, HttpAuthenticator door, CommandGate gate) {
    this.access = access;
    this.door = door;
    this.gate = gate;
  }

  CompletionStage<HttpResponse> answer(HttpRequest request, NodeAction action) {
    if (!request.method().name().equals("POST")) {
      return CompletableFuture.completedFuture(
          Reply.methodNotAllowed(action.path(), List.of("POST")));
    }
    Caller caller = door.caller(request);
    if (door instanceof HttpAuthenticator.Plain) {
      return CompletableFuture.completedFuture(door.refusal(caller, AccessRole.READER));
    }
    Optional<KeyDigest> key =
        request.getHeader(TlsSessionInfo.class).flatMap(info -> MemberTls.shown(info.getSession()));
    Semaphore room = working.computeIfAbsent(caller.role(), _ -> new Semaphore(MOST_AT_ONCE));
    return gate.open(
        request,
        action == NodeAction.EXCHANGE && key.isPresent()
            ? CommandGate.Limit.SETTINGS
            : CommandGate.Limit.COMMAND,
        body ->
            room.tryAcquire()
                ? CompletableFuture.supplyAsync(
                        () ->
                            perform(
                                request,
                                new NodeRequest(
                                    action, caller, key, new String(body, StandardCharsets.UTF_8))),
                        task -> Thread.ofPlatform().daemon().name("node-request").start(task))
                    .whenComplete((_, _) -> room.release())
                : CompletableFuture.completedFuture(
                    Reply.busy("this node is still working on earlier requests")));
  }

  private HttpResponse perform(HttpRequest http, NodeRequest request) {
    try {
      if (door instanceof HttpAuthenticator.Keyed keyed
          && request.action() == NodeAction.LOGIN_LINK) {
        AccessRole role = NodeJson.role(NodeJson.read(request.body(), Link.class).role());
        return keyed.listed(http).role().isEmpty()
            ? Reply.error(403, "forbidden", "a link cannot be used to create another")
            : Reply.json(200, new Login(keyed.links().issue(() -> keyed.listed(http), role)));
      }
      if (door instanceof HttpAuthenticator.Keyed keyed && request.action() == NodeAction.LOGIN) {
        return keyed
            .links()
            .redeem(NodeJson.read(request.body(), Login.class).code())
            .map(token -> Reply.json(200, Map.of("token", token)))
            .orElseGet(() ->
                Reply.error(
                    403,
                    "forbidden",
                    "the link has expired or has been used; run regent ui again"));
      }
      return request.action() == NodeAction.NODE_KEYS
          ? Reply.rendered(200, nodeKeys.of(access.perform(request)))
          : Reply.json(200, access.perform(request));
    } catch (NodeJson.Malformed | Invariants.InvariantViolation invalid) {
      return Reply.error(400, "invalid", String.valueOf(invalid.getMessage()));
    } catch (NodeRequest.Refused | IOException refused) {
      return Reply.error(412, "unfit", String.valueOf(refused.getMessage()));
    }
  }
}
