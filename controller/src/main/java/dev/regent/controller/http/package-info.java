/**
 * The HTTP interface for operators, load balancers and monitoring.
 *
 * <p>This package has the routes and the JSON encoding. The subpackages {@code view} (Regent's own
 * API) and {@code patroni} (the Patroni-compatible API) compute the responses from a {@code
 * VoterState}.
 */
@NullMarked
package dev.regent.controller.http;

import org.jspecify.annotations.NullMarked;
