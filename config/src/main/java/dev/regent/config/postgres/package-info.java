/** The syntax of PostgreSQL's own configuration files. */
@NullMarked
package dev.regent.config.postgres;

import org.jspecify.annotations.NullMarked;
