/**
 * Commands that change the state of the cluster and wait for the result, such as {@code switchover}
 * and {@code restart}.
 */
@NullMarked
package dev.regent.agent.cli.command.change;

import org.jspecify.annotations.NullMarked;
