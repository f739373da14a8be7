/** The reports in which an agent describes the state of its node. */
@NullMarked
package dev.regent.protocol.report;

import org.jspecify.annotations.NullMarked;
