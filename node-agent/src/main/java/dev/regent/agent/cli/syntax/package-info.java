/** The parsing of arguments, the layout of help, and the reading of files that arguments name. */
@NullMarked
package dev.regent.agent.cli.syntax;

import org.jspecify.annotations.NullMarked;
