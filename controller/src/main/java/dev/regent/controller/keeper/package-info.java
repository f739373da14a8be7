/** Connects a voter's decisions with its keeper. The daemon and the simulator share this code. */
@NullMarked
package dev.regent.controller.keeper;

import org.jspecify.annotations.NullMarked;
