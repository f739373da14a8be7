package dev.regent.agent.daemon;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.linux.address.DuplicateAddressProbe;
import dev.regent.agent.linux.address.VirtualAddress;
import dev.regent.agent.service.Service;
import dev.regent.agent.service.Tasks;
import dev.regent.config.settings.VipSettings;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the readers' addresses while this node is meant to have them. These are virtual IP
 * addresses for read-only clients.
 *
 * <p>No safety guarantee depends on these addresses, so they need no lease. A node takes one only
 * if no neighbor has it, and the kernel removes it once the daemon has been frozen or down for
 * {@link #LIFETIME}.
 */
final class ReadersAddress implements Service {
  private static final Logger LOG = LoggerFactory.getLogger(ReadersAddress.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /**
   * The lifetime that the kernel gives an address. It is longer than a restart of the daemon takes.
   */
  private static final Duration LIFETIME = Duration.ofSeconds(10);

  /**
   * The number of consecutive failures before a warning. The previous holder may need a moment to
   * release the address.
   */
  private static final int PATIENCE = 5;

  private final List<VirtualAddress> addresses;
  private final BooleanSupplier wanted;
  private final Warnings warnings;
  private final Runnable added;
  private boolean had;
  private int refusals;

  ReadersAddress(VipSettings vip, BooleanSupplier wanted, Warnings warnings, Runnable added) {
    this.addresses =
        vip.readers().stream().map(address -> new VirtualAddress(address, vip.device())).toList();
    this.wanted = wanted;
    this.warnings = warnings;
    this.added = added;
  }

  /** Adds, refreshes or removes the addresses once. */
  void look() {
    boolean wants = wanted.getAsBoolean();
    Optional<String> problem = wants ? take() : give();
    refusals = problem.isPresent() ? refusals + 1 : 0;
    warnings.set(WarningCode.READERS_ADDRESS, problem.filter(_ -> refusals >= PATIENCE));
    if (wants != had) {
      LOG.info("addresses for readers are {}", wants ? "wanted here" : "left to another node");
      had = wants;
    }
  }

  @Override
  public void start(Tasks tasks) {
    tasks.every("readers-address", INTERVAL, this::look);
  }

  private Optional<String> take() {
    DuplicateAddressProbe asked = DuplicateAddressProbe.about(addresses);
    Optional<String> problem =
        first(asked.free().stream().map(address -> address.add(LIFETIME)).toList());
    added.run();
    return problem.or(asked::objection);
  }

  private Optional<String> give() {
    return first(
        addresses.stream()
            .map(address -> address.remove(ReadersAddress::untold, Thread::startVirtualThread))
            .toList());
  }

  private static void untold(String why) {
    LOG.warn("cannot reset the connections to the readers' address: {}", why);
  }

  private static Optional<String> first(List<Optional<String>> problems) {
    return problems.stream().flatMap(Optional::stream).findFirst();
  }
}
