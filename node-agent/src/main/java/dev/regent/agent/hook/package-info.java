/** Programs of the operator's: at a change of roles, before a promotion, and to fence a machine. */
@NullMarked
package dev.regent.agent.hook;

import org.jspecify.annotations.NullMarked;
