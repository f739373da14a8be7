/**
 * Keeps the trust list equal on all nodes, and carries out the rotation of secrets. The trust list
 * holds the changes that commands have made to a secured cluster's nodes, keys, tokens and client
 * names.
 */
@NullMarked
package dev.regent.agent.service.trust;

import org.jspecify.annotations.NullMarked;
