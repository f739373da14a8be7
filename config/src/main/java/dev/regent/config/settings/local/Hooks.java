package dev.regent.config.settings.local;

import java.util.Optional;

/**
 * The absolute paths of the operator's programs that a node runs.
 *
 * @param onRoleChange is told the role of this node's PostgreSQL server
 * @param prePromote can refuse to let this node take over from another
 * @param fence powers off the machine of a silent primary
 * @param user the operating system user that runs the programs; if empty, each file's owner
 */
public record Hooks(
    Optional<String> onRoleChange,
    Optional<String> prePromote,
    Optional<String> fence,
    Optional<String> notification,
    Optional<String> user) {}
