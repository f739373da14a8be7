package dev.regent.config.settings.parameters;

import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;

/**
 * A setting of PostgreSQL that is not harmless under Regent; {@link ServerParameters} has them all.
 *
 * @param versions those that know it
 * @param why what happens otherwise
 */
record ServerParameter(String name, Treatment treatment, Versions versions, String why) {
  /** Major versions, both included. */
  record Versions(int first, int last) {
    static final Versions ALL = new Versions(12, 99);

    boolean include(int major) {
      return major >= first && major <= last;
    }
  }

  /** What Regent does about it. */
  sealed interface Treatment {
    /** Regent alone sets it, to what fits this node and this moment. */
    record Owned() implements Treatment {}

    /**
     * Regent alone sets it, to what a person ordered of the ledger.
     *
     * @param unset what the server has without an order
     */
    record Ordered(String unset) implements Treatment {}

    /** This value always; another one is not used. */
    record Fixed(String value) implements Treatment {}

    /**
     * A person's, but not lower than this; a lower one is raised.
     *
     * @param least for a number of data nodes
     */
    record AtLeast(IntUnaryOperator least) implements Treatment {}

    /**
     * A person's. A value that is not good is used all the same, and is a warning.
     *
     * @param good of a value as it is written
     * @param allowed the good ones in words
     */
    record Advised(Predicate<String> good, String allowed) implements Treatment {}
  }
}
