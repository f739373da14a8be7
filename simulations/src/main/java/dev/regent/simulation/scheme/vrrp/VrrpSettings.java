package dev.regent.simulation.scheme.vrrp;

/**
 * A {@code vrrp_instance} and its {@code vrrp_script}, as in {@code keepalived.conf}.
 *
 * @param priority the priority of this node, from 1 to 254
 * @param routerId the virtual router id; advertisements with another one are ignored
 * @param password the password; advertisements with another one are ignored
 * @param preempt whether a higher priority takes the address from a lower one
 * @param advertEach the nanoseconds between advertisements
 * @param script the settings of the check
 */
public record VrrpSettings(
    int priority,
    int routerId,
    String password,
    boolean preempt,
    long advertEach,
    TrackSettings script) {

  /**
   * The settings of a {@code vrrp_script}.
   *
   * @param weight added to the priority while the script succeeds (if positive) or fails (if
   *     negative); with 0, a failure puts the instance into the fault state
   * @param each the nanoseconds between runs, which is also the timeout of a run
   * @param fall the number of consecutive failures after which the check counts as failed
   * @param rise the number of consecutive successes after which the check counts as successful
   */
  public record TrackSettings(int weight, long each, int fall, int rise) {}
}
