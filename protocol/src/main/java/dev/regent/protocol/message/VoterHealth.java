package dev.regent.protocol.message;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.text.Limit;
import java.util.List;
import java.util.Optional;

/**
 * The leader's view of a voter, for display. It is sent to all nodes, so that every node shows the
 * same status.
 *
 * @param unable why the voter cannot contribute to a majority now; empty if it can
 * @param warnings what the operator should fix on that node
 */
public record VoterHealth(
    NodeId voter, Optional<String> unable, @Limit(items = 6) List<Warning> warnings) {}
