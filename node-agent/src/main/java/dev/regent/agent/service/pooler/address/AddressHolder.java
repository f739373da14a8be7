package dev.regent.agent.service.pooler.address;

import dev.regent.agent.service.pooler.address.core.AddressChoice;
import dev.regent.agent.service.pooler.address.core.AddressView;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.pooler.AddressReport;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds, renews and removes the pooler's address on this machine, as {@link AddressChoice} decides.
 * This class is not thread-safe.
 */
final class AddressHolder {
  private static final Logger LOG = LoggerFactory.getLogger(AddressHolder.class);
  private static final Duration RENEWAL = Duration.ofSeconds(1);

  /**
   * How often the network device is looked up. A node that failed to hold the address also waits
   * this long, so that other nodes can try.
   */
  private static final Duration RECHECK = Duration.ofSeconds(5);

  /** How long the address may be without a holder before a warning. An ordinary move is faster. */
  private static final Duration PATIENCE = Duration.ofSeconds(8);

  /**
   * The extra time before the warning about a missing holder, granted as long as this node's pooler
   * has not worked yet, as when it was just enabled.
   */
  private static final Duration FIRST_START = Duration.ofSeconds(30);

  private final String text;
  private final Node node;
  private Optional<LocalAddress> local = Optional.empty();
  private Optional<String> obstacle = Optional.empty();
  private Optional<String> objection = Optional.empty();
  private Optional<String> linkProblem = Optional.empty();
  private AddressChoice choice;
  private MonotonicTime linkAt;
  private MonotonicTime checkAt;
  private MonotonicTime renewAt;
  private MonotonicTime lastHeld;

  /** What this class needs from its data node. */
  interface Node {
    /**
     * Finds the network device for the address.
     *
     * @throws IOException with the reason why this node cannot hold the address
     */
    LocalAddress find(String address) throws IOException;

    /** Runs a step while the pooler has no open transaction, or after a bounded wait for that. */
    void betweenTransactions(Runnable step);
  }

  /**
   * Creates the holder for the address {@code text}. If an earlier daemon has left that address on
   * the network device, the holder takes it over.
   */
  AddressHolder(String text, Node node, MonotonicTime now) {
    this.text = text;
    this.node = node;
    this.choice = AddressChoice.start(false, now);
    this.linkAt = now;
    this.checkAt = now;
    this.renewAt = now;
    this.lastHeld = now;
    try {
      locate(now);
      choice = AddressChoice.start(local.orElseThrow().isHeld(), now);
    } catch (IOException unable) {
      fail(String.valueOf(unable.getMessage()), now);
    }
  }

  String text() {
    return text;
  }

  boolean canHold() {
    return obstacle.isEmpty() && linkProblem.isEmpty();
  }

  /**
   * Decides once what to do with the address, does it, and returns what this node reports about the
   * address.
   */
  AddressReport step(AddressView view) {
    choice = choice.observe(view);
    try {
      if (!choice.holds() && view.now().isAtLeast(checkAt)) {
        locate(view.now());
      }
      act(choice.action(view), view);
    } catch (IOException unable) {
      fail(String.valueOf(unable.getMessage()), view.now());
    }
    if (view.now().isAtLeast(linkAt)) {
      linkAt = view.now().plus(RENEWAL);
      linkProblem = local.flatMap(LocalAddress::linkProblem);
    }
    if (choice.holds() || AddressChoice.isHeldElsewhere(view)) {
      lastHeld = view.now();
      objection = Optional.empty();
    }
    return choice.report(text, view);
  }

  private void locate(MonotonicTime now) throws IOException {
    checkAt = now.plus(RECHECK);
    local = Optional.of(node.find(text));
    obstacle = Optional.empty();
  }

  private void fail(String why, MonotonicTime now) {
    obstacle = Optional.of(why);
    checkAt = now.plus(RECHECK);
    choice = choice.released();
  }

  private void act(AddressChoice.Action action, AddressView view) throws IOException {
    switch (action) {
      case NONE -> {}
      case TAKE_IF_FREE -> take(true, view);
      case TAKE -> take(false, view);
      case RENEW -> renew(false, view.now());
      case ANNOUNCE -> renew(true, view.now());
      case HAND_OVER -> node.betweenTransactions(() -> release("this node is drained or stopping"));
      case RELEASE ->
          release(
              AddressChoice.isHeldElsewhere(view)
                  ? "another node holds it"
                  : problem()
                      .orElse(
                          "this node's pooler does not work (%s)"
                              .formatted(view.verdict().text())));
    }
  }

  private void take(boolean asksNeighbors, AddressView view) throws IOException {
    LocalAddress address = local.orElseThrow();
    objection = address.isHeld() ? Optional.empty() : address.otherUser(asksNeighbors);
    if (objection.isEmpty()) {
      Optional<String> problem = address.hold(true);
      if (problem.isPresent()) {
        var _ = address.release();
        throw new IOException(problem.get());
      }
      choice = choice.taken(view);
      renewAt = view.now();
      LOG.info("This node now holds the pooler's address {}", text);
    }
  }

  private void renew(boolean announces, MonotonicTime now) throws IOException {
    if (now.isBefore(renewAt)) {
      return;
    }
    renewAt = now.plus(RENEWAL);
    if (local.orElseThrow().isHeld()) {
      obstacle = local.get().hold(announces);
    } else {
      LOG.warn("The pooler's address {} has expired or was removed from this machine", text);
      choice = choice.released();
    }
  }

  /** Gives the address up if this node holds it. If that fails, the kernel removes it later. */
  void release(String reason) {
    if (choice.holds()) {
      obstacle = local.orElseThrow().release();
      choice = choice.released();
      LOG.info("This node has given up the pooler's address {}, because {}", text, reason);
    }
  }

  boolean holds() {
    return choice.holds();
  }

  private Optional<String> problem() {
    return linkProblem.or(() -> obstacle);
  }

  /** Returns what an operator should know about the address. */
  Optional<String> warning(MonotonicTime now) {
    MonotonicTime due =
        MonotonicTime.max(lastHeld, choice.firstWorked().orElse(lastHeld.plus(FIRST_START)))
            .plus(PATIENCE);
    return problem()
        .or(() ->
            now.isBefore(due)
                ? Optional.empty()
                : Optional.of(
                    "no node reports that it holds the pooler's address %s%s"
                        .formatted(text, objection.map("; "::concat).orElse(""))));
  }
}
