/** Commands that show and explain the state and the history of the cluster. */
@NullMarked
package dev.regent.agent.cli.command.status;

import org.jspecify.annotations.NullMarked;
