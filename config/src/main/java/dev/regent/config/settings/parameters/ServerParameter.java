package dev.regent.config.settings.parameters;

import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;

/**
 * A PostgreSQL setting that can interfere with Regent. {@link ServerParameters} lists them all.
 *
 * @param versions the major versions that have the setting
 * @param why why Regent restricts the setting, for messages
 */
record ServerParameter(String name, Treatment treatment, Versions versions, String why) {
  /** A range of major versions, including both ends. */
  record Versions(int first, int last) {
    static final Versions ALL = new Versions(12, 99);

    boolean include(int major) {
      return major >= first && major <= last;
    }
  }

  /** How Regent treats the setting. */
  sealed interface Treatment {
    /** Only Regent sets it, to a value that depends on the node and its current state. */
    record Owned() implements Treatment {}

    /**
     * Only Regent sets it, to the value that an operator's command has stored in the ledger.
     *
     * @param unset the value that applies if there has been no such command
     */
    record Ordered(String unset) implements Treatment {}

    /** The setting always has this value, and any other is ignored. */
    record Fixed(String value) implements Treatment {}

    /**
     * The operator chooses the value, but Regent raises one that is below a minimum.
     *
     * @param least computes the minimum from the number of data nodes
     */
    record AtLeast(IntUnaryOperator least) implements Treatment {}

    /**
     * The operator chooses the value. One that is not recommended is used, and causes a warning.
     *
     * @param good tests whether a value, as it is written, is recommended
     * @param allowed describes the recommended values
     */
    record Advised(Predicate<String> good, String allowed) implements Treatment {}
  }
}
