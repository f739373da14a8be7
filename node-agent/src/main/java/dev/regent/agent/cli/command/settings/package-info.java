/** The commands {@code settings} and {@code hba}. */
@NullMarked
package dev.regent.agent.cli.command.settings;

import org.jspecify.annotations.NullMarked;
