/**
 * The administrator's choices, such as the replication mode, that a data node accepts only with a
 * data node's signature (W3).
 */
@NullMarked
package dev.regent.protocol.order;

import org.jspecify.annotations.NullMarked;
