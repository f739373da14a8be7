/** What the actors measure. Any thread may read it. */
@NullMarked
package dev.regent.controller.actor.metrics;

import org.jspecify.annotations.NullMarked;
