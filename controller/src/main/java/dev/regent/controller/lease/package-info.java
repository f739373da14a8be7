/**
 * A voter's lease slot, which records the token to which the voter has granted the lease. This
 * package is pure. It implements the rules V1 to V4 and V6 of docs/internals/safety.md.
 */
@NullMarked
package dev.regent.controller.lease;

import org.jspecify.annotations.NullMarked;
