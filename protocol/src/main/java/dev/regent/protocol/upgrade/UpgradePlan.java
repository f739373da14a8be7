package dev.regent.protocol.upgrade;

import dev.regent.protocol.SystemId;

/**
 * An upgrade for which the data nodes have been prepared. The location of the new binaries is not
 * part of the plan, and each data node stores it locally. The plan is in the ledger, which a
 * witness writes when it is the leader, and a witness must not be able to choose which programs run
 * on a data node.
 *
 * @param from the old major version
 * @param to the new major version
 * @param systemId the new database cluster's system identifier, which also tells one attempt from
 *     another
 */
public record UpgradePlan(int from, int to, SystemId systemId) {}
