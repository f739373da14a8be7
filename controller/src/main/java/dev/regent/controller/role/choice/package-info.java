/**
 * Which node may take a role and when, and the result of a decision. Both the automatic decisions
 * and the rules for commands build on this package.
 */
@NullMarked
package dev.regent.controller.role.choice;

import org.jspecify.annotations.NullMarked;
