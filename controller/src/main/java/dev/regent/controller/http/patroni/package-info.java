/**
 * The Patroni-compatible endpoints, which let tools that were set up for Patroni work with Regent.
 */
@NullMarked
package dev.regent.controller.http.patroni;

import org.jspecify.annotations.NullMarked;
