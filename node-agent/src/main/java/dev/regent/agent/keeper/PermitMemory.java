package dev.regent.agent.keeper;

import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Token;
import dev.regent.protocol.permit.Extension;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitStore;
import dev.regent.protocol.permit.PermitTerms;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds the permit that a voter shares with its keeper, in memory that two processes can map. The
 * permit is <i>open</i> from when the voter issues it until the voter withdraws (closes) it. While
 * it is open, the keeper may extend the voter's lease grant.
 *
 * <p>All synchronization goes through one 64-bit state word. It is positive while the permit is
 * open, and is then the time of the last extension. Closing the permit negates the word, and each
 * opening or extension raises its magnitude, so the word never returns to an earlier value. A
 * keeper that read the permit's contents while the voter was replacing them therefore fails its
 * compare-and-set.
 */
public final class PermitMemory implements PermitStore {
  /** The size of the memory. A change of the layout needs another file name. */
  public static final int BYTES = 128;

  private static final VarHandle WORD = ValueLayout.JAVA_LONG.varHandle();
  private static final long STATE = 0;
  private static final int TERMS = 9;

  private final MemorySegment memory;

  /** Uses memory that is zeroed, or that another instance has written. */
  public PermitMemory(MemorySegment memory) {
    this.memory = memory;
  }

  /** Returns a store that only this process can reach. */
  public static PermitMemory onHeap() {
    return new PermitMemory(MemorySegment.ofArray(new long[BYTES / Long.BYTES]));
  }

  @Override
  public Optional<Extension> read() {
    return extension(state());
  }

  @Override
  public Optional<Extension> close() {
    long state = state();
    while (state > 0 && !WORD.compareAndSet(memory, STATE, state, -state)) {
      state = state();
    }
    return extension(state);
  }

  @Override
  public void open(PermitTerms terms, MonotonicTime now) {
    long state = state();
    Invariants.require(state <= 0, "a permit is closed before the next one is opened (G2)");
    Revision token = terms.token().revision();
    long[] words = {
      terms.key().id(),
      terms.key().high(),
      terms.key().low(),
      token.term().number(),
      token.index(),
      terms.ttl().toNanos(),
      terms.votersSince().term().number(),
      terms.votersSince().index(),
      terms.voter().value()
    };
    for (int i = 0; i < TERMS; i++) {
      WORD.setVolatile(memory, offset(i), words[i]);
    }
    WORD.setVolatile(memory, STATE, Math.max(now.nanos(), 1 - state));
  }

  @Override
  public boolean extend(PermitKey key, MonotonicTime now) {
    long state = state();
    return state > 0
        && key.equals(key())
        && WORD.compareAndSet(memory, STATE, state, Math.max(now.nanos(), state + 1));
  }

  private Optional<Extension> extension(long state) {
    if (state <= 0) {
      return Optional.empty();
    }
    PermitTerms terms =
        new PermitTerms(
            key(),
            new Token(revision(3)),
            Duration.ofNanos(word(5)),
            revision(6),
            new Incarnation(word(8)));
    return Optional.of(new Extension(terms, new MonotonicTime(state)));
  }

  private PermitKey key() {
    return new PermitKey(word(0), word(1), word(2));
  }

  private Revision revision(int index) {
    return new Revision(new Term(word(index)), word(index + 1));
  }

  private long state() {
    return (long) WORD.getVolatile(memory, STATE);
  }

  private long word(int index) {
    return (long) WORD.getVolatile(memory, offset(index));
  }

  private static long offset(int index) {
    return (index + 1L) * Long.BYTES;
  }
}
