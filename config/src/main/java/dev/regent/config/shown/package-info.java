/** Writes a configuration without its secrets, for other people to read. */
@NullMarked
package dev.regent.config.shown;

import org.jspecify.annotations.NullMarked;
