/** Commands that move an existing PostgreSQL installation to Regent and back. */
@NullMarked
package dev.regent.agent.cli.command.migrate;

import org.jspecify.annotations.NullMarked;
