/**
 * Finds the processes that belong to a data directory, detects reused process IDs, and kills all
 * processes of a server (V4).
 */
@NullMarked
package dev.regent.agent.linux.process;

import org.jspecify.annotations.NullMarked;
