/** The building blocks of the checks of settings: value formats, keys and violations. */
@NullMarked
package dev.regent.config.settings.check;

import org.jspecify.annotations.NullMarked;
