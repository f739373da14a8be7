package dev.regent.agent.engine.postgres.standby;

/**
 * Whether a cascading standby streams from its assigned upstream standby or from the primary. The
 * choice changes only after several consecutive checks agree. It leaves an unusable standby
 * quickly, and returns more slowly, because that standby may be restarting.
 *
 * @param isThrough whether it streams from the upstream standby
 * @param against the number of consecutive checks that favored the other source
 */
record SourceChoice(boolean isThrough, int against) {
  static final SourceChoice PRIMARY = new SourceChoice(false, 0);

  /**
   * How many consecutive checks must agree before the standby leaves its upstream standby. Checks
   * run about once a second.
   */
  static final int TO_LEAVE = 2;

  static final int TO_RETURN = 4;

  /**
   * Returns the choice after one more check of the upstream standby.
   *
   * @param isOfUse whether the check found that standby usable as a source
   */
  SourceChoice seen(boolean isOfUse) {
    if (isOfUse == isThrough) {
      return new SourceChoice(isThrough, 0);
    }
    return against + 1 >= (isThrough ? TO_LEAVE : TO_RETURN)
        ? new SourceChoice(!isThrough, 0)
        : new SourceChoice(isThrough, against + 1);
  }
}
