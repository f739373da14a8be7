/** Clients and probes on the lab's hosts. They observe the cluster without asking Regent. */
@NullMarked
package dev.regent.simulation.lab.probes;

import org.jspecify.annotations.NullMarked;
