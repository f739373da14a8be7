/**
 * The ledger, which is one Paxos register per database together with its history. This package is
 * pure. It implements the rules L1 to L9 of docs/internals/safety.md.
 */
@NullMarked
package dev.regent.controller.ledger;

import org.jspecify.annotations.NullMarked;
