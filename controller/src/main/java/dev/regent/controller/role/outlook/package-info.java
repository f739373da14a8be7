/** Works out which zones may fail, and what would change that (Z4). This package is pure. */
@NullMarked
package dev.regent.controller.role.outlook;

import org.jspecify.annotations.NullMarked;
