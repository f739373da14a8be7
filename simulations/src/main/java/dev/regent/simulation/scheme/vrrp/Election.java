package dev.regent.simulation.scheme.vrrp;

/**
 * The rules by which VRRP routers find their master. Source: RFC 3768 sections 6.1 and 6.4, and
 * keepalived's manual for {@code weight}.
 */
public final class Election {
  /** The priority that a master advertises when it resigns. */
  public static final int LEAVING = 0;

  private static final int LOWEST = 1;
  private static final int HIGHEST = 254;
  private static final int SCALE = 256;
  private static final int ADVERTS_MISSED = 3;

  private Election() {}

  /** Returns a node's effective priority for the given result of its check. */
  public static int priority(VrrpSettings settings, boolean checkSucceeds) {
    int weight = settings.script().weight();
    boolean counts = weight > 0 ? checkSucceeds : !checkSucceeds;
    int priority = counts ? settings.priority() + weight : settings.priority();
    return Math.clamp(priority, LOWEST, HIGHEST);
  }

  /**
   * Returns VRRP's skew time in nanoseconds: the extra time that a backup waits before it takes
   * over. It is longer for a lower priority, so that the backup with the highest priority goes
   * first.
   */
  public static long skew(int priority, long advertEach) {
    return advertEach * (SCALE - priority) / SCALE;
  }

  /** Returns the nanoseconds without an advertisement after which a backup takes over. */
  public static long patience(int priority, long advertEach) {
    return ADVERTS_MISSED * advertEach + skew(priority, advertEach);
  }

  /** Returns whether a backup accepts the sender as its master. */
  public static boolean isFollowed(Advert heard, int ownPriority, boolean preempt) {
    return !preempt || heard.priority() >= ownPriority;
  }

  /** Returns whether a master yields to the sender. At equal priority, the higher address wins. */
  public static boolean givesWay(Advert heard, int ownPriority, int ownAddress) {
    return heard.priority() > ownPriority
        || (heard.priority() == ownPriority && heard.address() > ownAddress);
  }

  /**
   * A master's periodic advertisement.
   *
   * @param address the last part of the master's IP address
   */
  public record Advert(int address, int priority, int routerId, String password) {
    boolean isFor(VrrpSettings settings) {
      return routerId == settings.routerId() && password.equals(settings.password());
    }
  }
}
