/** Keeps the trust list equal on all nodes, and carries out the rotation of secrets. */
@NullMarked
package dev.regent.agent.service.trust;

import org.jspecify.annotations.NullMarked;
