/** The commands about disk space, damaged pages and notifications. */
@NullMarked
package dev.regent.agent.cli.command.health;

import org.jspecify.annotations.NullMarked;
