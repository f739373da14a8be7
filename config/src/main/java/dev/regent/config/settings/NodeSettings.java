package dev.regent.config.settings;

import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;

/**
 * One node of the cell, as the others reach it.
 *
 * @param host a name or an IP address that all nodes resolve to this one
 * @param clusterPort where the nodes talk to each other (Akka Artery)
 * @param httpPort where load balancers and monitoring ask, and in an open cell operators, too
 * @param httpsPort where operators ask in a secured cell; an open one does not use it
 */
public record NodeSettings(
    NodeId id, NodeRole role, String host, int clusterPort, int httpPort, int httpsPort) {
  public NodeSettings {
    Invariants.require(
        ValueFormats.isHost(host), "host is " + ValueFormats.HOST_ALLOWED + ", got: " + host);
    Invariants.require(
        ValueFormats.isPort(clusterPort), "cluster port in 1..65535: " + clusterPort);
    Invariants.require(ValueFormats.isPort(httpPort), "http port in 1..65535: " + httpPort);
    Invariants.require(ValueFormats.isPort(httpsPort), "https port in 1..65535: " + httpsPort);
  }

  public Endpoint clusterEndpoint() {
    return new Endpoint(host, clusterPort);
  }

  public Endpoint httpEndpoint() {
    return new Endpoint(host, httpPort);
  }

  public Endpoint httpsEndpoint() {
    return new Endpoint(host, httpsPort);
  }
}
