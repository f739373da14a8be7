/** Measures a server's volumes, and carries out the rules for disk space. */
@NullMarked
package dev.regent.agent.service.health.space;

import org.jspecify.annotations.NullMarked;
