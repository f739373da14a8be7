/** Extensions of Logback that make the daemon's log readable. */
@NullMarked
package dev.regent.agent.log;

import org.jspecify.annotations.NullMarked;
