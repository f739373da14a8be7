/**
 * The gateway between a daemon that runs as root and everything that PostgreSQL's user controls.
 *
 * <p>That user, and so every database superuser, can put a symbolic link, a path or a process ID
 * into any of PostgreSQL's directories. Regent therefore reads and writes there only through {@link
 * dev.regent.agent.linux.files.PostgresFiles}, which works with that user's IDs, and starts and
 * signals processes only through {@link dev.regent.agent.linux.files.Account}. {@code
 * PrivilegeArchitectureTest} keeps other code from going around them.
 *
 * <p>The guard uses some of these classes too, so those must not depend on third-party libraries.
 */
@NullMarked
package dev.regent.agent.linux.files;

import org.jspecify.annotations.NullMarked;
