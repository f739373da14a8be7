/**
 * The rules for which node may take a role and when, and the type that holds the result of a
 * decision. Both the automatic decisions and the rules for commands build on this package.
 */
@NullMarked
package dev.regent.controller.role.choice;

import org.jspecify.annotations.NullMarked;
