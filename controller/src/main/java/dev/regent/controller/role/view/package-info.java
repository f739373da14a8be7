/** What a role decision may know: the reports received, and what the leader derives from them. */
@NullMarked
package dev.regent.controller.role.view;

import org.jspecify.annotations.NullMarked;
