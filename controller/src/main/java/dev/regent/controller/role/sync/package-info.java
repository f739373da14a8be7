/** Decides which standbys are synchronous, and in which steps that set changes (S1). */
@NullMarked
package dev.regent.controller.role.sync;

import org.jspecify.annotations.NullMarked;
