/** Timeline histories, and how far the acknowledged WAL reaches (A1). */
@NullMarked
package dev.regent.protocol.wal;

import org.jspecify.annotations.NullMarked;
