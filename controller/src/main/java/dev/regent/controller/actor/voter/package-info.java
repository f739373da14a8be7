/** The event-sourced actor that runs one voter of the decision core. */
@NullMarked
package dev.regent.controller.actor.voter;

import org.jspecify.annotations.NullMarked;
