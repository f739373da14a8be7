package dev.regent.protocol.order;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.notify.Notifications;
import dev.regent.protocol.notify.Webhook;
import dev.regent.protocol.pooler.PoolerPlan;
import dev.regent.protocol.text.Limit;
import dev.regent.protocol.witness.WitnessPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The value that an administrator has chosen for one subject, such as the replication mode. A data
 * node signs the order, so that a witness cannot forge it (W3).
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "subject")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Order.Mode.class, name = "mode"),
  @JsonSubTypes.Type(value = Order.Webhooks.class, name = "webhooks"),
  @JsonSubTypes.Type(value = Order.Pooler.class, name = "pooler"),
  @JsonSubTypes.Type(value = Order.WalOnWitness.class, name = "wal-on-witness"),
  @JsonSubTypes.Type(value = Order.Retention.class, name = "retention")
})
public sealed interface Order {
  /**
   * What an order is about. Each signature has a number, which increases separately for each
   * subject, so that a data node can refuse an order that is older than the one that it has.
   */
  enum Subject {
    MODE,
    WEBHOOKS,
    POOLER,
    WITNESS_WAL,
    RETENTION
  }

  /**
   * The replication mode, and the number of standbys that must confirm each commit. {@code
   * confirmations} is empty while the configuration files define that number.
   */
  record Mode(ProtectionMode mode, Optional<Integer> confirmations) implements Order {}

  /** All webhooks. */
  record Webhooks(@Limit(items = Notifications.MAX_WEBHOOKS) List<Webhook> webhooks)
      implements Order {}

  /** The pooler with its ports and its address, or none. */
  record Pooler(Optional<PoolerPlan> plan) implements Order {}

  /** The witness that may be sent WAL, or none. */
  record WalOnWitness(Optional<WitnessPlan> plan) implements Order {}

  /** How long backups are kept, if there are any. */
  record Retention(Optional<Duration> period) implements Order {}

  default Subject subject() {
    return switch (this) {
      case Mode _ -> Subject.MODE;
      case Webhooks _ -> Subject.WEBHOOKS;
      case Pooler _ -> Subject.POOLER;
      case WalOnWitness _ -> Subject.WITNESS_WAL;
      case Retention _ -> Subject.RETENTION;
    };
  }

  /**
   * Returns the text that is signed. Each part is prefixed with its length, so no two orders have
   * the same text.
   */
  default String signedText(DatabaseName database, long number) {
    return Stream.concat(Stream.of("regent-order-1", database.name(), subject(), number), parts())
        .map(Object::toString)
        .map(part -> part.length() + ":" + part)
        .collect(Collectors.joining());
  }

  private Stream<Object> parts() {
    return switch (this) {
      case Mode(var mode, var confirmations) ->
          Stream.of(mode, confirmations.map(String::valueOf).orElse(""));
      case Webhooks(var all) ->
          all.stream()
              .flatMap(
                  one -> Stream.of(one.name(), one.kind(), one.url(), one.signature().orElse("")));
      case Pooler(var plan) ->
          plan.stream()
              .flatMap(one ->
                  Stream.of(
                      one.port(),
                      one.poolSize().map(String::valueOf).orElse(""),
                      one.address().map("@"::concat).orElse("")));
      case WalOnWitness(var plan) ->
          plan.stream().flatMap(one -> Stream.of(one.node().name(), one.port(), one.maxBytes()));
      case Retention(var period) -> period.stream().map(Duration::toString);
    };
  }
}
