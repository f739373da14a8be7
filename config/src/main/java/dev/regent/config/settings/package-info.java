/**
 * The settings, as one immutable record per subject. The constructors reject values that contradict
 * each other.
 */
@NullMarked
package dev.regent.config.settings;

import org.jspecify.annotations.NullMarked;
