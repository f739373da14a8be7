/** A model of keepalived's VRRP, which decides which node holds the virtual IP address. */
@NullMarked
package dev.regent.simulation.scheme.vrrp;

import org.jspecify.annotations.NullMarked;
