/** The PostgreSQL parameters that matter to Regent, and how PostgreSQL reads their values. */
@NullMarked
package dev.regent.config.settings.parameters;

import org.jspecify.annotations.NullMarked;
