package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.Observation;
import dev.regent.protocol.Milestone;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.PostgresStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The agent's mutable state during one step, which is the handling of one input. The step results
 * in an immutable {@link AgentStep}.
 */
final class AgentTurn {
  private final MonotonicTime now;
  private final List<AgentEffect> effects = new ArrayList<>();

  private AgentSetup setup;
  private Session session;
  private Revision obeyed;
  private boolean paused;
  private Optional<Instruction> order;
  private AgentState.Contact contact;
  private Lease lease;
  private Facts facts;
  private AgentState.Work work;
  private Optional<AgentState.Asked> request;
  private AgentState.Reporting reporting;
  private Duration clock;
  private AgentState.VipSeat vip;
  private Optional<Token> checkpointed;
  private Optional<Revision> taskDone;

  AgentTurn(AgentState state, MonotonicTime now) {
    this.setup = state.setup();
    this.now = now;
    this.session = state.session();
    this.obeyed = state.obeyed();
    this.paused = state.paused();
    this.order = state.order();
    this.contact = state.contact();
    this.lease = state.lease();
    this.facts = state.facts();
    this.work = state.work();
    this.request = state.request();
    this.reporting = state.reporting();
    this.clock = state.clock();
    this.vip = state.vip();
    this.checkpointed = state.checkpointed();
    this.taskDone = state.taskDone();
  }

  /** Returns the agent's state as of this point in the step. */
  AgentState state() {
    return new AgentState(
        setup,
        session,
        obeyed,
        paused,
        order,
        contact,
        lease,
        facts,
        work,
        request,
        reporting,
        clock,
        vip,
        checkpointed,
        taskDone);
  }

  MonotonicTime now() {
    return now;
  }

  AgentSetup setup() {
    return setup;
  }

  Session session() {
    return session;
  }

  Revision obeyed() {
    return obeyed;
  }

  boolean paused() {
    return paused;
  }

  Optional<Instruction> order() {
    return order;
  }

  Lease lease() {
    return lease;
  }

  Facts facts() {
    return facts;
  }

  AgentState.Work work() {
    return work;
  }

  Optional<AgentState.Asked> request() {
    return request;
  }

  AgentState.Reporting reporting() {
    return reporting;
  }

  Duration clock() {
    return clock;
  }

  AgentState.VipSeat vip() {
    return vip;
  }

  Optional<Token> checkpointed() {
    return checkpointed;
  }

  Optional<Revision> taskDone() {
    return taskDone;
  }

  void become(AgentState.Contact next) {
    contact = next;
  }

  void become(Lease next) {
    lease = next;
  }

  void become(Facts next) {
    facts = next;
  }

  void become(AgentState.Work next) {
    work = next;
  }

  void become(AgentState.Reporting next) {
    reporting = next;
  }

  void become(AgentState.VipSeat next) {
    vip = next;
  }

  void obeying(Instruction next) {
    obeyed = next.revision();
    order = Optional.of(next);
    setup = setup.by(next);
    request = Optional.empty();
  }

  void asked(Optional<AgentState.Asked> next) {
    request = next;
  }

  void pausing(boolean next) {
    paused = next;
  }

  /** Records the offset between the wall clock and the boot clock (V5). */
  void setClockOffset(Duration next) {
    clock = next;
  }

  void checkpointedUnder(Token token) {
    checkpointed = Optional.of(token);
  }

  void didTask(Revision ordered) {
    taskDone = Optional.of(ordered);
  }

  void effect(AgentEffect effect) {
    effects.add(effect);
  }

  void note(String text) {
    effects.add(new AgentEffect.Note(false, text));
  }

  void reached(Milestone milestone, Token about) {
    effects.add(new AgentEffect.Reached(milestone, about));
  }

  void warn(String text) {
    effects.add(new AgentEffect.Note(true, text));
  }

  /**
   * Sends a message to every voter of the newest known set, which is that of the Instruction (H1).
   */
  void sendVoters(Message message) {
    order
        .orElseThrow()
        .voters()
        .nodes()
        .forEach(node -> effects.add(new AgentEffect.Send(node, message)));
  }

  /** Has a status report sent to the voters at the end of this step. */
  void reportSoon() {
    reporting = new AgentState.Reporting(reporting.sequence(), reporting.sentAt(), true);
  }

  /**
   * Like {@link #reportSoon}, but does nothing during a change of primary. The leader then waits
   * only for the WAL positions of the candidates for promotion, and for the promotion itself. Other
   * reports would delay the reports that carry those.
   */
  void reportProgress() {
    if (desired()
        .filter(one ->
            one instanceof Desired.Stand
                || one instanceof Desired.Yield
                || one instanceof Desired.Lead)
        .isEmpty()) {
      reportSoon();
    }
  }

  Optional<Desired> desired() {
    return order.map(Instruction::desired);
  }

  /**
   * Returns the status from the last probe. Before the first probe it is STARTING, because that
   * status promises neither that the server is writable nor that it is not.
   */
  PostgresStatus status() {
    return facts
        .observed()
        .map(Observation::postgres)
        .map(view -> view.status())
        .orElse(PostgresStatus.STARTING);
  }

  boolean isRunning(Class<? extends Job> kind) {
    return work.running().filter(running -> kind.isInstance(running.job())).isPresent();
  }

  AgentStep done() {
    return new AgentStep(state(), List.copyOf(effects));
  }
}
