/**
 * The HTTP interface for operators, load balancers and monitoring.
 *
 * <p>This package has the routes and the JSON encoding. The responses are computed from a {@code
 * VoterState} in {@code view} (Regent's own API) and {@code patroni} (the Patroni-compatible API).
 */
@NullMarked
package dev.regent.controller.http;

import org.jspecify.annotations.NullMarked;
