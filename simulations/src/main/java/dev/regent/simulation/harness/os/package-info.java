/**
 * The harness's access to the operating system: the clock, waiting, external programs, ports, locks
 * and network namespaces.
 */
@NullMarked
package dev.regent.simulation.harness.os;

import org.jspecify.annotations.NullMarked;
