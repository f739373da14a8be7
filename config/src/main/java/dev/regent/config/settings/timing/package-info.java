/** The timings of leases, elections and role changes, and the profiles that combine them. */
@NullMarked
package dev.regent.config.settings.timing;

import org.jspecify.annotations.NullMarked;
