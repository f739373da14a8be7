/**
 * The actors that run the decision core, the cluster's actor systems, and the transport between
 * nodes.
 */
@NullMarked
package dev.regent.controller.actor;

import org.jspecify.annotations.NullMarked;
