/**
 * The requests that concern a node rather than a database cluster, such as those about node keys,
 * API tokens and diagnostics.
 */
@NullMarked
package dev.regent.controller.http.security;

import org.jspecify.annotations.NullMarked;
