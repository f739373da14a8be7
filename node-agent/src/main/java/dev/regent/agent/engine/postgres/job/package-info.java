/** What every job of an engine needs: waiting with a deadline, and failing with a reason. */
@NullMarked
package dev.regent.agent.engine.postgres.job;

import org.jspecify.annotations.NullMarked;
