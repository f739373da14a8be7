package dev.regent.config.settings.local;

import java.util.Optional;

/**
 * Programs of the operator's that a node runs; absolute paths.
 *
 * @param onRoleChange is told which role this node's PostgreSQL has
 * @param prePromote may refuse that this node takes over from another
 * @param fence turns the machine of a silent primary off
 * @param user the operating-system user that runs them, if not each file's owner
 */
public record Hooks(
    Optional<String> onRoleChange,
    Optional<String> prePromote,
    Optional<String> fence,
    Optional<String> notification,
    Optional<String> user) {}
