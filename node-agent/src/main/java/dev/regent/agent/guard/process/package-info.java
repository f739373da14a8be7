/**
 * The guard's process, which carries out the decisions of {@link dev.regent.agent.guard.core}. It
 * runs independently of the daemon, and uses few classes and threads.
 */
@NullMarked
package dev.regent.agent.guard.process;

import org.jspecify.annotations.NullMarked;
