/** Bounds the memory that a client of the HTTP ports can occupy before it has authenticated. */
@NullMarked
package dev.regent.controller.http.limits;

import org.jspecify.annotations.NullMarked;
