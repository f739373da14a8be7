/**
 * The checks of {@code regent doctor}, which examine a machine before its node starts or when it
 * fails to start.
 */
@NullMarked
package dev.regent.agent.tool.doctor;

import org.jspecify.annotations.NullMarked;
