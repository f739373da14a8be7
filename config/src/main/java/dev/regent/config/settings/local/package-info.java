/** The settings that concern one node only, and the rules that they must satisfy. */
@NullMarked
package dev.regent.config.settings.local;

import org.jspecify.annotations.NullMarked;
