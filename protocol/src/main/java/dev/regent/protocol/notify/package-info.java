/** Where notifications go, and what has been announced. */
@NullMarked
package dev.regent.protocol.notify;

import org.jspecify.annotations.NullMarked;
