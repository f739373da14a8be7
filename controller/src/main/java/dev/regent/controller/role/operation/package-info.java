/** Whether an operation may start beside the others, and what has become of it. */
@NullMarked
package dev.regent.controller.role.operation;

import org.jspecify.annotations.NullMarked;
