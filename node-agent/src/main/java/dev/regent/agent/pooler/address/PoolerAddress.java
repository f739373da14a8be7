package dev.regent.agent.pooler.address;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.pooler.PoolerService;
import dev.regent.agent.pooler.probe.Reachability;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.task.Periodic;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.pooler.AddressReport;
import dev.regent.protocol.pooler.PoolerPlan;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the pooler's address (E1) on this data node while the node is to hold it. It has a thread
 * of its own, for which no role change waits, and which sleeps while there is no address.
 */
public final class PoolerAddress {
  private static final Logger LOG = LoggerFactory.getLogger(PoolerAddress.class);
  private static final Duration STEP = Duration.ofMillis(200);

  private final PoolerService pooler;
  private final Link link;
  private final Machine machine = new Machine();
  private final Reachability reachability = new Reachability();
  private Optional<AddressHolder> holder = Optional.empty();
  private volatile Optional<AddressReport> report = Optional.empty();
  private volatile Runnable reportWanted = () -> {};
  private boolean stopped;

  /**
   * What the service needs from its daemon.
   *
   * @param listenAddresses those of PgBouncer
   * @param conflict says why an address is not allowed. Each node checks that itself, because a
   *     stolen witness can write to the ledger.
   */
  public record Link(
      VoterView voter,
      UnaryOperator<DatabaseState> inForce,
      Supplier<MonotonicTime> clock,
      Warnings warnings,
      String listenAddresses,
      Function<String, Optional<String>> conflict) {}

  public PoolerAddress(PoolerService pooler, Link link) {
    this.pooler = pooler;
    this.link = link;
  }

  /** Runs until the thread is interrupted, which leaves the address for the next daemon. */
  public Thread start(Runnable sendReport) {
    reportWanted = sendReport;
    return Periodic.start("pooler-address", Duration.ofMillis(1), this::stepAndWait);
  }

  /** Returns this node's part for its report. Never blocks. */
  public Optional<AddressReport> report() {
    return report;
  }

  /** Returns why this node could not take an address that is not configured yet. */
  public Optional<String> obstacle(String address) {
    try {
      return machine.find(address).otherUser(true).map(use -> use + "; choose an unused address");
    } catch (IOException unable) {
      return Optional.of(String.valueOf(unable.getMessage()));
    }
  }

  /** Gives the address up, because the pooler is about to stop. */
  public synchronized void stop() {
    stopped = true;
    holder
        .filter(AddressHolder::holds)
        .ifPresent(one -> machine.betweenTransactions(() -> one.release("its pooler is stopping")));
    publish(
        holder.map(
            one -> new AddressReport(one.text(), false, Optional.empty(), Optional.empty())));
  }

  /** A node that gives the address up says so at once, and its successor acts on that at once. */
  private void stepAndWait() {
    Optional<VoterState> voter = link.voter().state();
    voter.ifPresent(this::step);
    if (report.isEmpty()) {
      link.voter()
          .await(state ->
              link.inForce().apply(state).pooler().flatMap(PoolerPlan::address).isPresent());
    }
    List<AddressReport> known = voter.map(AddressViews::reports).orElse(List.of());
    link.voter().await(next -> !AddressViews.reports(next).equals(known), STEP);
  }

  private synchronized void step(VoterState voter) {
    if (stopped) {
      return;
    }
    Optional<PoolerPlan> plan =
        voter.replica().state().map(link.inForce()).flatMap(DatabaseState::pooler);
    Optional<String> address = plan.flatMap(PoolerPlan::address);
    if (!address.equals(holder.map(AddressHolder::text))) {
      holder.ifPresent(old -> old.release("it is no longer configured"));
      holder = address.map(text -> new AddressHolder(text, machine, link.clock().get()));
    }
    MonotonicTime now = link.clock().get();
    publish(
        holder.map(one ->
            one.step(
                new AddressViews(voter, plan.orElseThrow(), reachability, now)
                    .of(pooler.verdict(), one.canHold()))));
    link.warnings().set(WarningCode.POOLER_ADDRESS, holder.flatMap(one -> one.warning(now)));
  }

  private void publish(Optional<AddressReport> next) {
    if (!next.equals(report)) {
      report = next;
      reportWanted.run();
    }
  }

  private final class Machine implements AddressHolder.Node {
    @Override
    public LocalAddress find(String address) throws IOException {
      Optional<String> conflict = link.conflict().apply(address);
      if (conflict.isPresent()) {
        throw new IOException(conflict.get());
      }
      return LocalAddress.find(address, link.listenAddresses());
    }

    @Override
    public void betweenTransactions(Runnable step) {
      LOG.info("The pooler waits for open transactions before it gives up its address");
      pooler.betweenTransactions(step);
    }
  }
}
