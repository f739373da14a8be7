/** The long trials of the lab: random faults, membership changes, upgrades and two sites. */
@NullMarked
package dev.regent.simulation.lab.trial;

import org.jspecify.annotations.NullMarked;
