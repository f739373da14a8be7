/** Output and keyboard input: escaping, colours, tables and units. */
@NullMarked
package dev.regent.agent.cli.terminal;

import org.jspecify.annotations.NullMarked;
