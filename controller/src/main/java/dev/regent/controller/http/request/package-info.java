/** Parsing that Regent's own API and the Patroni-compatible API share. */
@NullMarked
package dev.regent.controller.http.request;

import org.jspecify.annotations.NullMarked;
