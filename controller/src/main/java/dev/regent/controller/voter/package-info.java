/**
 * Combines the ledger replica, the leader election, the lease slot and the role decisions into one
 * voter. This package is pure. Its entry point is {@code VoterRules}.
 */
@NullMarked
package dev.regent.controller.voter;

import org.jspecify.annotations.NullMarked;
