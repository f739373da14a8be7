/** Finds damaged pages in the data directory of a running server. */
@NullMarked
package dev.regent.agent.service.health.pages;

import org.jspecify.annotations.NullMarked;
