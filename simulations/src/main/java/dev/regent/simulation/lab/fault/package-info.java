/**
 * Faults that need real hosts, such as a link that goes down or a full disk. They are judged as
 * drills are.
 */
@NullMarked
package dev.regent.simulation.lab.fault;

import org.jspecify.annotations.NullMarked;
