/** The part of the HTTP API about disk space, damaged pages and wraparound. */
@NullMarked
package dev.regent.controller.http.health;

import org.jspecify.annotations.NullMarked;
