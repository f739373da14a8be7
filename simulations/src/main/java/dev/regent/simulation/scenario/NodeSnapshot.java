package dev.regent.simulation.scenario;

/**
 * The state of a node as seen from outside.
 *
 * @param vip whether the node has the virtual IP address
 * @param leads whether the node is the ledger's leader under Regent, the VRRP master under
 *     keepalived, or the holder of the leader key under Patroni
 */
public record NodeSnapshot(Part part, boolean vip, boolean leads) {
  /** The state of the node's database server. */
  public enum Part {
    /** The machine is off. */
    OFF("off"),
    /** The node votes and has no database server. */
    WITNESS("witness"),
    /** The machine or its database server is frozen. */
    FROZEN("frozen"),
    /** The server is not running. */
    DOWN("down"),
    /** The data directory is lost. */
    EMPTY("no data"),
    /** The server is in recovery. */
    STANDBY("standby"),
    /** The server is out of recovery, but no client can commit. */
    CLOSED("closed"),
    /** Clients can commit. */
    PRIMARY("PRIMARY");

    private final String text;

    Part(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }
}
