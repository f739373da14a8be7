/**
 * The base classes of the built-in commands, and their prompts. Each sub-package holds the commands
 * for one subject.
 */
@NullMarked
package dev.regent.agent.cli.command;

import org.jspecify.annotations.NullMarked;
