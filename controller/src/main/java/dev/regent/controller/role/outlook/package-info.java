/**
 * Works out which zones the cluster could lose without a lasting outage or lost commits, and what
 * would change that (Z4). This package is pure.
 */
@NullMarked
package dev.regent.controller.role.outlook;

import org.jspecify.annotations.NullMarked;
