/** Formats benchmark results as JSON, as a Markdown table and as a chart. */
@NullMarked
package dev.regent.simulation.bench.report;

import org.jspecify.annotations.NullMarked;
