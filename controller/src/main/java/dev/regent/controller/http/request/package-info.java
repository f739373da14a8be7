/** Reads the bodies of requests, for the native and the Patroni-compatible API. */
@NullMarked
package dev.regent.controller.http.request;

import org.jspecify.annotations.NullMarked;
