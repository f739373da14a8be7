/** Commands that run, check and upgrade a node. */
@NullMarked
package dev.regent.agent.cli.command.node;

import org.jspecify.annotations.NullMarked;
