package dev.regent.agent.postgres;

import dev.regent.config.settings.PostgresTls;
import dev.regent.controller.tls.Authority;
import dev.regent.protocol.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/**
 * What a server has in a cell with an authority.
 *
 * @param state a directory that outlives a reboot, and that PostgreSQL's user cannot write
 * @param names that its certificate is for
 * @param isDataNode by this node's own file: the ledger's word may be that of a stolen witness
 */
public record ServerSecurity(
    PostgresTls tls,
    Authority authority,
    Path state,
    List<String> names,
    Predicate<Endpoint> isDataNode) {}
