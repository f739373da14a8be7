package dev.regent.config.settings.local;

import java.util.Optional;

/**
 * The absolute paths of the operator's programs that a node runs.
 *
 * @param onRoleChange runs after each role change, with the role of this node's PostgreSQL server
 * @param prePromote runs before this node takes over from another primary, and can refuse the
 *     promotion
 * @param fence powers off the machine of an unreachable primary
 * @param notification receives each notification, for example to send it by mail
 * @param user the operating system user that runs the programs; if empty, each file's owner
 */
public record Hooks(
    Optional<String> onRoleChange,
    Optional<String> prePromote,
    Optional<String> fence,
    Optional<String> notification,
    Optional<String> user) {}
