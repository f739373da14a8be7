/** WAL files, timeline histories and positions, as they are stored on disk. */
@NullMarked
package dev.regent.agent.engine.postgres.wal;

import org.jspecify.annotations.NullMarked;
