/** Runs the operator's hooks: after a role change, before a promotion, and to fence a machine. */
@NullMarked
package dev.regent.agent.service.hook;

import org.jspecify.annotations.NullMarked;
