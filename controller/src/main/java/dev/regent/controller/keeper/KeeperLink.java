package dev.regent.controller.keeper;

import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.voter.Effect;
import dev.regent.controller.voter.PermitRules;
import dev.regent.controller.voter.VoterState;
import dev.regent.controller.voter.VoterStep;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.permit.Extension;
import dev.regent.protocol.permit.Permit;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitStore;
import dev.regent.protocol.permit.PermitTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Runs a voter's steps in coordination with its keeper. A step is the voter's decision about one
 * input, such as a message. A {@link Permit} lets the primary's guard renew the voter's lease grant
 * through the keeper, so the grant may be extended at any time while a permit is open (G2).
 */
public sealed interface KeeperLink {
  /** The link of a voter that has no keeper, and so issues no permit. */
  KeeperLink NONE = new None();

  /**
   * Takes one step of the voter.
   *
   * @param step a pure function, which may be called twice
   */
  VoterStep decide(VoterState state, MonotonicTime now, Function<VoterState, VoterStep> step);

  /** See {@link #NONE}. */
  record None() implements KeeperLink {
    @Override
    public VoterStep decide(
        VoterState state, MonotonicTime now, Function<VoterState, VoterStep> step) {
      return step.apply(state);
    }
  }

  /**
   * The link to a keeper. The voter and the keeper share {@code store}, which holds the open
   * permit.
   *
   * @param random generates the permits' keys, so it must be cryptographically strong outside the
   *     simulator
   * @param isExcluded whether an operator has locked a node out with {@code regent security
   *     exclude}. The permit for that node's lease is then closed, because its guard still has the
   *     permit's key, and would go on renewing the lease (K6).
   */
  record Shared(
      PermitStore store, Endpoint keeper, RandomGenerator random, Predicate<NodeId> isExcluded)
      implements KeeperLink {
    public Shared(PermitStore store, Endpoint keeper, RandomGenerator random) {
      this(store, keeper, random, _ -> false);
    }

    /**
     * Takes one step. The keeper may extend the lease grant while the voter decides, and a voter
     * that missed this extension could grant the lease to the next primary too early (trace T34 in
     * docs/internals/safety.md). If a step ends or replaces the permit, the permit is therefore
     * closed before the step takes effect, and the step is decided again if the keeper has extended
     * the grant meanwhile.
     */
    @Override
    public VoterStep decide(
        VoterState state, MonotonicTime now, Function<VoterState, VoterStep> step) {
      Optional<Extension> seen = store.read();
      Optional<PermitTerms> open = seen.map(Extension::terms);
      VoterStep decided = step.apply(extended(state, seen, now));
      Optional<PermitTerms> wanted = wanted(decided, open, now);
      if (!wanted.equals(open)) {
        Optional<Extension> last = store.close().or(() -> seen);
        if (!last.equals(seen)) {
          decided = step.apply(extended(state, last, now));
          wanted = wanted(decided, open, now);
        }
        wanted.ifPresent(terms -> store.open(terms, now));
      }
      return wanted.isPresent() ? withPermit(decided, wanted.get()) : decided;
    }

    private static VoterState extended(
        VoterState state, Optional<Extension> extension, MonotonicTime now) {
      return extension.map(one -> PermitRules.extended(state, one, now)).orElse(state);
    }

    /**
     * Returns the permit that is to be open after the step. A permit with changed terms gets a new
     * key (G3).
     */
    private Optional<PermitTerms> wanted(
        VoterStep step, Optional<PermitTerms> open, MonotonicTime now) {
      VoterState next = step.next();
      Optional<PermitTerms> wanted = open;
      for (Effect effect : step.effects()) {
        if (effect instanceof Effect.Send(_, Message.LeaseAck ack)) {
          wanted =
              open.filter(terms -> terms.equals(PermitRules.terms(next, ack, terms.key())))
                  .or(() -> Optional.of(PermitRules.terms(next, ack, newKey())));
        }
      }
      if (next.slot() instanceof LeaseSlot.Held held && isExcluded.test(held.session().node())) {
        return Optional.empty();
      }
      return wanted.filter(terms -> PermitRules.allows(next, terms, now));
    }

    private PermitKey newKey() {
      return new PermitKey(random.nextLong(), random.nextLong(), random.nextLong());
    }

    private VoterStep withPermit(VoterStep step, PermitTerms terms) {
      List<Effect> effects = new ArrayList<>(step.effects());
      effects.replaceAll(effect ->
          effect instanceof Effect.Send(NodeId to, Message.LeaseAck ack)
              ? new Effect.Send(to, ack.with(new Permit(terms.key(), keeper)))
              : effect);
      return new VoterStep(step.next(), step.persist(), step.early(), List.copyOf(effects));
    }
  }
}
