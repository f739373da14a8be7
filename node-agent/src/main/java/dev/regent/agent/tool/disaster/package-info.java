/**
 * Brings a database back after a disaster: from the one node that survived, or from the backup
 * repository alone.
 */
@NullMarked
package dev.regent.agent.tool.disaster;

import org.jspecify.annotations.NullMarked;
