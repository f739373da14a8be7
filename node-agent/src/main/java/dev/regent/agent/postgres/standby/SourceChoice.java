package dev.regent.agent.postgres.standby;

/**
 * Whether a standby takes its WAL from the other standby that it was ordered to follow, or from the
 * primary. It changes only after some looks in a row that speak for that: soon away from a standby
 * that is of no use, and slowly back to one that may be restarting.
 *
 * @param isThrough from the other standby
 * @param against looks in a row that speak against where it is now
 */
record SourceChoice(boolean isThrough, int against) {
  static final SourceChoice PRIMARY = new SourceChoice(false, 0);

  /** Looks, of which there is about one a second. */
  static final int TO_LEAVE = 2;

  static final int TO_RETURN = 4;

  /** The choice after a look at the other standby. */
  SourceChoice seen(boolean isOfUse) {
    if (isOfUse == isThrough) {
      return new SourceChoice(isThrough, 0);
    }
    return against + 1 >= (isThrough ? TO_LEAVE : TO_RETURN)
        ? new SourceChoice(!isThrough, 0)
        : new SourceChoice(isThrough, against + 1);
  }
}
