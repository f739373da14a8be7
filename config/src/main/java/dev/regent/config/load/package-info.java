/**
 * Reads a node's configuration file into settings records, or reports every error in it.
 *
 * <p>This is the only package that uses HOCON. Start at {@link
 * dev.regent.config.load.ConfigLoader}.
 */
@NullMarked
package dev.regent.config.load;

import org.jspecify.annotations.NullMarked;
