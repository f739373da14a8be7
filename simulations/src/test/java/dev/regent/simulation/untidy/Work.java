package dev.regent.simulation.untidy;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The kinds of work that an {@link UntidyWorkload} keeps open. */
public enum Work {
  /** These overflow the snapshot, so a standby that starts meanwhile accepts no connections. */
  SUBTRANSACTIONS,
  PREPARED,
  LONG_TRANSACTION,
  MULTIXACTS,
  EXCLUSIVE_LOCK,
  COPY,
  CREATE_INDEX,
  CREATE_DATABASE;

  static final String WITHOUT = "regent.untidy.without";

  /** Returns all kinds except those that {@code -Dregent.untidy.without=copy,prepared} names. */
  public static Set<Work> selected() {
    Set<Work> kinds = EnumSet.allOf(Work.class);
    Stream.of(System.getProperty(WITHOUT, "").split(",", -1))
        .filter(name -> !name.isEmpty())
        .forEach(name -> kinds.remove(valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'))));
    return kinds;
  }
}
