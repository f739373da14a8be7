/**
 * Decides which clients of a virtual address are remembered, and when packets and messages about
 * them are sent (E2). This package is pure.
 */
@NullMarked
package dev.regent.agent.linux.address.clients.core;

import org.jspecify.annotations.NullMarked;
