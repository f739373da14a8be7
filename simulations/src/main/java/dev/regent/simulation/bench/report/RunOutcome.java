package dev.regent.simulation.bench.report;

import java.util.List;
import java.util.Optional;

/**
 * One run of one fault on one system. Times are in milliseconds, on the monotonic clock that all
 * measuring clients share.
 *
 * @param system the product's name. Like {@code settings} and {@code mode}, it is spelled as on the
 *     command line.
 * @param load the background load; empty in files from before loads could be chosen
 * @param run the run's number, from 1
 * @param measured the measurements; empty if the run did not finish
 * @param problems what went wrong, or why it was not run
 */
public record RunOutcome(
    String system,
    String settings,
    String mode,
    String fault,
    Optional<String> load,
    int run,
    Optional<Measured> measured,
    List<String> problems) {
  /** The system that the outages of the others are compared with. */
  static final String REGENT = "regent";

  /**
   * The name that stands for no background load. Only the clients that measure the fault's effect
   * write then.
   */
  public static final String NO_LOAD = "none";

  public RunOutcome {
    problems = List.copyOf(problems);
  }

  /**
   * What the measuring clients observed. Each of these writers inserts rows: one runs on each data
   * node, and another tries both data nodes to find the writable one.
   *
   * @param outageMs the longest time in which the writer that tries both data nodes could not write
   * @param bothWritableMs how long both data nodes acknowledged commits
   * @param lost the number of acknowledged rows missing at the end; -1 if they could not be checked
   * @param acknowledged the number of acknowledged rows of all writers
   * @param redundantAfterMs the time from the fault until replication was steady again; empty if
   *     that took too long
   * @param primaryBefore the primary's node before the fault
   * @param primaryAfter the primary's node afterwards, or "none"
   * @param standstillMs the longest time for which the measuring process got no CPU
   */
  public record Measured(
      long outageMs,
      long bothWritableMs,
      int lost,
      int acknowledged,
      Optional<Long> redundantAfterMs,
      String primaryBefore,
      String primaryAfter,
      long standstillMs) {
    /** Returns whether the primary has changed. */
    public boolean moved() {
      return !primaryBefore.equals(primaryAfter);
    }
  }

  /** Returns the same outcome with another run number. */
  public RunOutcome asRun(int number) {
    return new RunOutcome(system, settings, mode, fault, load, number, measured, problems);
  }

  /** Returns the fault and its load. */
  FaultUnderLoad strike() {
    return new FaultUnderLoad(fault, load.orElse(NO_LOAD));
  }

  /** Returns the system with its settings, as tables name it. */
  public String contender() {
    return "%s %s %s".formatted(system, settings, mode);
  }
}
