/** A model of Patroni with etcd, HAProxy and a watchdog. */
@NullMarked
package dev.regent.simulation.scheme.patroni;

import org.jspecify.annotations.NullMarked;
