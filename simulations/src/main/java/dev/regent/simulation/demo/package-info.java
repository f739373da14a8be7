/**
 * The command {@code regent demo}, which runs three real nodes on one machine. Start at {@link
 * dev.regent.simulation.demo.DemoCommand}.
 */
@NullMarked
package dev.regent.simulation.demo;

import org.jspecify.annotations.NullMarked;
