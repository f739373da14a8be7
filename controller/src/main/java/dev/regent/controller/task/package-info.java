/** Background work that runs on threads of its own, outside the actors. */
@NullMarked
package dev.regent.controller.task;

import org.jspecify.annotations.NullMarked;
