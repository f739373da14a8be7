package dev.regent.agent.service.notify;

import dev.regent.agent.service.hook.DatabaseHooks;
import dev.regent.agent.service.notify.core.Notification;
import dev.regent.protocol.notify.Webhook;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The receivers of notifications: the cluster's webhooks and this node's notification program. Each
 * has an {@link Outbox}, which queues and delivers its messages.
 */
final class Receivers {
  private static final Duration LIMIT = Duration.ofSeconds(8);
  private static final String UNSIGNED =
      "it is not signed by the cluster's present certificate authority; add it again";

  private final Map<Webhook, Outbox> webhooks = new ConcurrentHashMap<>();
  private final Set<Webhook> unsigned = ConcurrentHashMap.newKeySet();
  private final Optional<Outbox> program;
  private final Predicate<Webhook> isGenuine;
  private final WebhookTrust trust;

  Receivers(
      Optional<DatabaseHooks.NotifyProgram> program,
      Predicate<Webhook> isGenuine,
      WebhookTrust trust) {
    this.program = program.map(hook -> new Outbox("notify-program", message -> run(hook, message)));
    this.isGenuine = isGenuine;
    this.trust = trust;
  }

  /**
   * Runs the notification program. The exit code does not tell whether the message caused a
   * failure. Every failure therefore counts as a refusal of this one message, so that messages
   * about other problems are still tried.
   */
  private static Optional<Outbox.Undelivered> run(
      DatabaseHooks.NotifyProgram hook, OutgoingMessage message) throws InterruptedException {
    return hook.run(message.environment()).map(why -> new Outbox.Undelivered(why, true));
  }

  synchronized void follow(List<Webhook> wanted) {
    webhooks.forEach((webhook, outbox) -> {
      if (!wanted.contains(webhook)) {
        webhooks.remove(webhook);
        unsigned.remove(webhook);
        outbox.close();
      }
    });
    wanted.forEach(webhook -> webhooks.computeIfAbsent(webhook, this::open));
  }

  private Outbox open(Webhook webhook) {
    if (isGenuine.test(webhook)) {
      return new Outbox(webhook.name(), new WebhookClient(webhook, LIMIT, trust));
    }
    unsigned.add(webhook);
    return new Outbox(webhook.name(), _ -> Optional.of(new Outbox.Undelivered(UNSIGNED, false)));
  }

  Stream<Outbox> of(Webhook.Kind... kinds) {
    return webhooks.entrySet().stream()
        .filter(one -> List.of(kinds).contains(one.getKey().kind()))
        .map(Map.Entry::getValue);
  }

  /**
   * Returns the outboxes that get messages about problems and promotions. That excludes the
   * heartbeat webhooks, which only get a periodic sign that the cluster is serving.
   */
  Stream<Outbox> ofNews() {
    return Stream.concat(
        of(Webhook.Kind.JSON, Webhook.Kind.SLACK, Webhook.Kind.ALERTMANAGER), program.stream());
  }

  /** Returns the undelivered messages of each receiver that has any. */
  SortedMap<String, List<Notification>> waiting() {
    SortedMap<String, List<Notification>> waiting = new TreeMap<>();
    ofNews().forEach(outbox -> waiting.put(outbox.name(), outbox.waiting()));
    waiting.values().removeIf(List::isEmpty);
    return waiting;
  }

  Stream<Outbox> all() {
    return Stream.concat(webhooks.values().stream(), program.stream());
  }

  Optional<String> warning() {
    return Stream.concat(
            unsigned.stream().map(one -> one.name() + ": " + UNSIGNED),
            all().flatMap(one -> one.error().map(why -> one.name() + ": " + why).stream()))
        .distinct()
        .sorted()
        .map("Notifications do not reach %s. "::formatted)
        .reduce(String::concat)
        .map(text -> text + "See regent notify test.");
  }

  Map<String, Optional<String>> test(OutgoingMessage message) {
    Map<String, Optional<String>> results = new ConcurrentSkipListMap<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      all().forEach(one -> threads.execute(() -> results.put(one.name(), one.test(message))));
    }
    return results;
  }
}
