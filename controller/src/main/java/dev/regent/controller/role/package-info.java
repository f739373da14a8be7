/**
 * Decides which node is the primary and which standbys are synchronous. This package is pure. It
 * implements the rules R1 to R7 and S1 to S5 of docs/internals/safety.md.
 */
@NullMarked
package dev.regent.controller.role;

import org.jspecify.annotations.NullMarked;
