/** What the rules about settings are built from: value formats, keys and violations. */
@NullMarked
package dev.regent.config.settings.check;

import org.jspecify.annotations.NullMarked;
