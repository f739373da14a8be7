/** The permits under which a voter's keeper extends a lease grant without the daemon (G1, G2). */
@NullMarked
package dev.regent.protocol.permit;

import org.jspecify.annotations.NullMarked;
