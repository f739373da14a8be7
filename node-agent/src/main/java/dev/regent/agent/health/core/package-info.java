/** The pure rules for disk space, damaged pages and protective switchovers. */
@NullMarked
package dev.regent.agent.health.core;

import org.jspecify.annotations.NullMarked;
