package dev.regent.protocol.message;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.text.Limit;
import java.util.List;
import java.util.Optional;

/**
 * A voter as its leader knows it, for people; told to all, so that any node's status says the same.
 *
 * @param unable why a majority cannot count on it now; empty when it can
 * @param warnings what a person should mend there
 */
public record VoterHealth(
    NodeId voter, Optional<String> unable, @Limit(items = 6) List<Warning> warnings) {}
