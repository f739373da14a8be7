package dev.regent.agent.tool.disaster;

import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.restore.TablespaceMap;

/**
 * The backup that a new cluster is built from.
 *
 * @param isClone whether the original cluster keeps running, and must not be affected
 * @param by the operator, for the history
 */
public record BackupSource(
    Repository repository,
    RestoreTarget target,
    boolean isClone,
    TablespaceMap tablespaces,
    String by) {}
