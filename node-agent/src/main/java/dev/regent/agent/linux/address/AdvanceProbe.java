package dev.regent.agent.linux.address;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks that no other machine has the addresses that this one is about to take ({@link
 * DuplicateAddressProbe}). It does so while PostgreSQL is still being promoted, so that clients do
 * not wait for the check afterward. The result is used only if it is recent and found every address
 * free. This class is not thread-safe.
 */
public final class AdvanceProbe {
  private static final Duration VALID_FOR = Duration.ofSeconds(1);

  private final List<VirtualAddress> addresses;
  private final Supplier<MonotonicTime> clock;
  private Optional<MonotonicTime> freeUntil = Optional.empty();

  public AdvanceProbe(List<VirtualAddress> addresses, Supplier<MonotonicTime> clock) {
    this.addresses = List.copyOf(addresses);
    this.clock = clock;
  }

  /** Probes now, for a call of {@link #result} that is expected soon. */
  public void run() {
    boolean free = DuplicateAddressProbe.about(addresses).objection().isEmpty();
    freeUntil = free ? Optional.of(clock.get().plus(VALID_FOR)) : Optional.empty();
  }

  /**
   * Returns the result of the last {@link #run} if it is recent and found no conflict, and
   * otherwise probes again. Each such result is used only once.
   */
  public DuplicateAddressProbe result() {
    boolean usable = freeUntil.filter(clock.get()::isBefore).isPresent();
    freeUntil = Optional.empty();
    return usable
        ? new DuplicateAddressProbe(addresses, Optional.empty())
        : DuplicateAddressProbe.about(addresses);
  }
}
