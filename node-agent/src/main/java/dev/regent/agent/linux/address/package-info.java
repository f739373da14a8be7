/**
 * Adds and removes this machine's virtual IP addresses, and announces them to the local network.
 */
@NullMarked
package dev.regent.agent.linux.address;

import org.jspecify.annotations.NullMarked;
