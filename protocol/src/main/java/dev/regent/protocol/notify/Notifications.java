package dev.regent.protocol.notify;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.text.Limit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the ledger stores about notifications: the webhooks, and what has been announced. */
public record Notifications(
    @Limit(items = MAX_WEBHOOKS) List<Webhook> webhooks, Announced announced) {
  public static final int MAX_WEBHOOKS = 8;

  /**
   * A change of the webhooks or of what has been announced. Both the command and its ledger event
   * carry it.
   */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "change")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Add.class, name = "add"),
    @JsonSubTypes.Type(value = Remove.class, name = "remove"),
    @JsonSubTypes.Type(value = Sent.class, name = "sent")
  })
  public sealed interface Change {}

  /** Adds a webhook, or replaces the one of that name. */
  public record Add(Webhook webhook) implements Change {}

  /** Removes a webhook. */
  public record Remove(String name) implements Change {}

  /** The coordinator records what it has announced. */
  public record Sent(Announced announced) implements Change {}

  /**
   * Returns the initial state, which has no webhooks. The promotion that began {@code timeline}
   * counts as announced, so only later promotions are.
   */
  public static Notifications none(Revision now, TimelineId timeline) {
    return new Notifications(List.of(), Announced.nothing(now.index(), timeline));
  }

  /** Returns the state after the change, or nothing if the last webhook has been removed. */
  public Optional<Notifications> after(Change change) {
    return switch (change) {
      case Add(Webhook added) ->
          Optional.of(
              new Notifications(
                  Stream.concat(without(added.name()).stream(), Stream.of(added)).toList(),
                  announced));
      case Remove(String name) ->
          Optional.of(without(name))
              .filter(rest -> !rest.isEmpty())
              .map(rest -> new Notifications(rest, announced));
      case Sent(Announced next) -> Optional.of(new Notifications(webhooks, next));
    };
  }

  private List<Webhook> without(String name) {
    return webhooks.stream().filter(one -> !one.name().equals(name)).toList();
  }
}
