/** The commands that operators and nodes give to a database cluster. */
@NullMarked
package dev.regent.protocol.command;

import org.jspecify.annotations.NullMarked;
