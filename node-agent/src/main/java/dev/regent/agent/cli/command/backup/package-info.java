/** The commands of {@code regent backup}. */
@NullMarked
package dev.regent.agent.cli.command.backup;

import org.jspecify.annotations.NullMarked;
