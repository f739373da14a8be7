/**
 * Turns each command into an event or a refusal. Start at {@link
 * dev.regent.controller.role.command.CommandRules}.
 */
@NullMarked
package dev.regent.controller.role.command;

import org.jspecify.annotations.NullMarked;
