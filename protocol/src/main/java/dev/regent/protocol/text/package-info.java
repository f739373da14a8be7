/** Text for people that travels in messages: its size limits, and the removal of secrets. */
@NullMarked
package dev.regent.protocol.text;

import org.jspecify.annotations.NullMarked;
