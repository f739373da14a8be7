package dev.regent.controller.http.patroni;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.regent.controller.http.view.TimeText;
import dev.regent.protocol.Command;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.state.DatabaseState;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * What the bodies of Patroni's commands ask for, in Regent's terms. Fields that mean nothing here
 * are passed over, as Patroni does; those that would change what is done are refused.
 */
public final class PatroniOrders {
  /** Who asks, in the history: these bodies do not say. */
  public static final String BY = "a tool, by Patroni's API";

  private static final Pattern NODE = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,39}");
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private PatroniOrders() {}

  /** The commands by their path. */
  public enum Verb {
    SWITCHOVER,
    FAILOVER,
    RESTART,
    RELOAD,
    REINITIALIZE,
    /** A change of what {@code GET /config} shows. */
    CONFIG,
    /** {@code DELETE /switchover}. */
    CANCEL_SWITCHOVER,
    /** {@code DELETE /restart}. */
    CANCEL_RESTART;

    /** The command of that path, which has no leading slash, if that method gives it. */
    public static Optional<Verb> of(String method, String path) {
      return Arrays.stream(values())
          .filter(verb -> verb.request().equalsIgnoreCase(method + " " + path))
          .findFirst();
    }

    private String request() {
      return switch (this) {
        case SWITCHOVER, FAILOVER, RESTART, RELOAD, REINITIALIZE -> "POST " + name();
        case CONFIG -> "PATCH config";
        case CANCEL_SWITCHOVER -> "DELETE switchover";
        case CANCEL_RESTART -> "DELETE restart";
      };
    }
  }

  /** What a body stands for. */
  public sealed interface Parsed {
    /** To be given in this order. */
    record Good(List<Command> commands) implements Parsed {}

    /** The code and the words for who asked. */
    record Bad(int code, String message) implements Parsed {}
  }

  /**
   * Reads {@code body} as {@code node} is asked for it.
   *
   * @param by who asks, as the history is to have it
   */
  public static Parsed parse(Verb verb, byte[] body, Local node, String by) {
    JsonNode json;
    try {
      json = body.length == 0 ? MissingNode.getInstance() : MAPPER.readTree(body);
    } catch (JsonProcessingException malformed) {
      return new Parsed.Bad(400, "the body is not JSON: " + malformed.getOriginalMessage());
    } catch (IOException unreadable) {
      return new Parsed.Bad(400, "the body cannot be read: " + unreadable.getMessage());
    }
    return switch (verb) {
      case SWITCHOVER -> switchover(json, node, by);
      case FAILOVER -> failover(json, by);
      case RESTART ->
          refused(json, "role", "postgres_version", "restart_pending")
              .orElseGet(() -> at(json, "schedule", task(node, NodeTask.Kind.RESTART, by)));
      case RELOAD -> good(task(node, NodeTask.Kind.RELOAD, by));
      case REINITIALIZE -> good(task(node, NodeTask.Kind.COPY, by));
      case CANCEL_SWITCHOVER -> cancel(node, Command.Switchover.class::isInstance, by);
      case CANCEL_RESTART ->
          cancel(node, one -> one.equals(task(node, NodeTask.Kind.RESTART, one.by())), by);
      case CONFIG -> PatroniConfig.changes(json, ConfigView.of(node), by);
    };
  }

  private static Parsed switchover(JsonNode json, Local node, String by) {
    Optional<NodeId> leader = name(json, "leader");
    Optional<NodeId> present =
        node.voter()
            .replica()
            .state()
            .map(DatabaseState::phase)
            .flatMap(phase -> phase.lastHolder())
            .map(session -> session.node());
    if (leader.isEmpty()) {
      return new Parsed.Bad(400, "Switchover could be performed only from a specific leader");
    }
    if (!leader.equals(present)) {
      return new Parsed.Bad(
          412,
          "leader name does not match: %s is the primary"
              .formatted(present.map(NodeId::name).orElse("nobody")));
    }
    return at(json, "scheduled_at", new Command.Switchover(name(json, "candidate"), false, by));
  }

  private static Parsed failover(JsonNode json, String by) {
    Optional<NodeId> candidate = name(json, "candidate");
    if (candidate.isEmpty()) {
      return new Parsed.Bad(400, "Failover could be performed only to a specific candidate");
    }
    return refused(json, "scheduled_at")
        .orElseGet(() -> good(new Command.Failover(candidate, false, by)));
  }

  private static Command task(Local node, NodeTask.Kind kind, String by) {
    return new Command.RunTask(Optional.of(node.self()), kind, Optional.empty(), by);
  }

  private static Parsed at(JsonNode json, String field, Command command) {
    if (!json.hasNonNull(field)) {
      return good(command);
    }
    return TimeText.parse(json.get(field).asText())
        .map(at -> good(new Command.Schedule(command, at)))
        .orElseGet(() -> new Parsed.Bad(422, "%s is %s".formatted(field, TimeText.ALLOWED)));
  }

  private static Parsed cancel(Local node, Predicate<Command> which, String by) {
    List<Command> all =
        node.voter().replica().state().stream()
            .flatMap(state -> state.scheduled().stream())
            .filter(one -> which.test(one.command()))
            .<Command>map(one -> new Command.Cancel(one.operation(), by))
            .toList();
    return all.isEmpty() ? new Parsed.Bad(404, "none is scheduled") : new Parsed.Good(all);
  }

  private static Parsed good(Command command) {
    return new Parsed.Good(List.of(command));
  }

  /** A condition or a time that is passed over would do more than was asked. */
  private static Optional<Parsed> refused(JsonNode json, String... fields) {
    return Arrays.stream(fields)
        .filter(json::hasNonNull)
        .<Parsed>map(field ->
            new Parsed.Bad(
                400,
                "%s is not offered here: leave it out, and ask when it is time".formatted(field)))
        .findFirst();
  }

  private static Optional<NodeId> name(JsonNode json, String field) {
    return Optional.of(json.path(field).asText())
        .filter(text -> NODE.matcher(text).matches())
        .map(NodeId::new);
  }
}
