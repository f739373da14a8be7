/** The Prometheus metrics, under Regent's names and under Patroni's. */
@NullMarked
package dev.regent.controller.http.metrics;

import org.jspecify.annotations.NullMarked;
