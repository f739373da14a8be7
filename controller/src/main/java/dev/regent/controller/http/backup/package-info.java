/** What the HTTP API says about backups, and what it asks of a data node. */
@NullMarked
package dev.regent.controller.http.backup;

import org.jspecify.annotations.NullMarked;
