/** A copy that is restored beside the data directory, and how it takes that directory's place. */
@NullMarked
package dev.regent.agent.engine.postgres.restore;

import org.jspecify.annotations.NullMarked;
