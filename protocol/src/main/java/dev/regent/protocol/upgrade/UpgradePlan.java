package dev.regent.protocol.upgrade;

import dev.regent.protocol.SystemId;

/**
 * An upgrade for which the data nodes have been prepared. Each node keeps the location of the new
 * binaries to itself, so that a witness cannot choose which programs run.
 *
 * @param from the old major version
 * @param to the new major version
 * @param systemId the new database cluster's identifier, which also tells one attempt from another
 */
public record UpgradePlan(int from, int to, SystemId systemId) {}
