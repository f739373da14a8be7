/** The commands for tokens, login links, the rotation of secrets and support bundles. */
@NullMarked
package dev.regent.agent.cli.command.security;

import org.jspecify.annotations.NullMarked;
