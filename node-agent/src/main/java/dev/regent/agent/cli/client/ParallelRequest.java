package dev.regent.agent.cli.client;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One GET request that is sent to several nodes concurrently. */
final class ParallelRequest {
  private final HttpTransport http;
  private final String path;
  private final List<URI> unasked;
  private final List<URI> open = new ArrayList<>();
  private final List<URI> failed = new ArrayList<>();
  private final BlockingQueue<NodeReply> replies = new LinkedBlockingQueue<>();

  ParallelRequest(HttpTransport http, String path, List<URI> nodes) {
    this.http = http;
    this.path = path;
    this.unasked = new ArrayList<>(nodes);
  }

  void start(URI node) {
    unasked.remove(node);
    open.add(node);
    Thread.ofPlatform().daemon().start(() -> replies.add(http.get(node, path)));
  }

  void startAll() {
    List.copyOf(unasked).forEach(this::start);
  }

  boolean hasAskedAll() {
    return unasked.isEmpty();
  }

  /** Returns the nodes whose replies are still pending. */
  List<URI> open() {
    return List.copyOf(open);
  }

  /** Returns the nodes whose requests are pending or have failed. */
  List<URI> unheard() {
    return Stream.concat(open.stream(), failed.stream()).toList();
  }

  /** Waits for the next reply. Every request yields one, even if the node is unreachable. */
  Optional<NodeReply> next() {
    return next(Duration.ofDays(1));
  }

  /** Waits for the next reply, and returns nothing if none arrives in time. */
  Optional<NodeReply> next(Duration patience) {
    try {
      Optional<NodeReply> reply =
          Optional.ofNullable(replies.poll(patience.toMillis(), TimeUnit.MILLISECONDS));
      reply.map(NodeReply::node).ifPresent(open::remove);
      reply
          .filter(one -> !(one instanceof NodeReply.Answered))
          .map(NodeReply::node)
          .ifPresent(failed::add);
      return reply;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      unasked.clear();
      open.clear();
      return Optional.empty();
    }
  }
}
