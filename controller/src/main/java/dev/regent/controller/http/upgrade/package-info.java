/** What the HTTP API asks of a data node before an upgrade of PostgreSQL, and its answers. */
@NullMarked
package dev.regent.controller.http.upgrade;

import org.jspecify.annotations.NullMarked;
