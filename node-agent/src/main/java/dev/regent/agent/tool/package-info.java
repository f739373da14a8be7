/**
 * The work behind the commands that run outside the daemon, such as {@code regent setup} and {@code
 * regent doctor}. Their options and output are in the package {@code cli}.
 */
@NullMarked
package dev.regent.agent.tool;

import org.jspecify.annotations.NullMarked;
