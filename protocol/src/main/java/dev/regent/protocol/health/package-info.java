/** What a data node reports about its volumes, its pages and its transaction IDs. */
@NullMarked
package dev.regent.protocol.health;

import org.jspecify.annotations.NullMarked;
