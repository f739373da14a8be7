/**
 * Renders a simulated run as a self-contained HTML page: one timeline per node, the faults, the
 * writes of clients and the verdict. Start at {@link dev.regent.simulation.page.Page}.
 */
@NullMarked
package dev.regent.simulation.page;

import org.jspecify.annotations.NullMarked;
