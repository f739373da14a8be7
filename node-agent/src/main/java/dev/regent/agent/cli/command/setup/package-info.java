/** Commands that create a cluster, add machines to it and secure it. */
@NullMarked
package dev.regent.agent.cli.command.setup;

import org.jspecify.annotations.NullMarked;
