/**
 * Serializes messages, journal events and snapshots as CBOR, with an explicit name for each type.
 */
@NullMarked
package dev.regent.controller.serialization;

import org.jspecify.annotations.NullMarked;
