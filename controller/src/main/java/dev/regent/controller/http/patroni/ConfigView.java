package dev.regent.controller.http.patroni;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.state.DatabaseState;
import java.time.Duration;
import java.util.Optional;

/**
 * The body of {@code GET /config}: the settings in force, under the names of Patroni's dynamic
 * configuration.
 *
 * <p>Times are in seconds.
 *
 * @param synchronousMode {@code quorum}, or false
 * @param settings a hash of the settings that all nodes share, as the answering node has them. The
 *     body therefore also changes with a shared setting that has no field here.
 * @param postgresqlRevision the revision of the last change of PostgreSQL's settings or {@code
 *     pg_hba.conf} rules. They are not shown here, because they may hold passwords.
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record ConfigView(
    double ttl,
    @JsonProperty("loop_wait") double loopWait,
    @JsonProperty("retry_timeout") double retryTimeout,
    @JsonProperty("maximum_lag_on_failover") long maximumLag,
    @JsonProperty("synchronous_mode") Object synchronousMode,
    @JsonProperty("synchronous_mode_strict") boolean strict,
    @JsonProperty("synchronous_node_count") int synchronousNodes,
    Optional<Boolean> pause,
    String settings,
    @JsonProperty("postgresql_revision") Optional<String> postgresqlRevision) {

  /** Returns the configuration as the given node has it. */
  public static ConfigView of(LocalNode node) {
    VoterState voter = node.voter();
    ProtectionMode mode = voter.replica().mode(voter.setup().database().mode());
    return new ConfigView(
        seconds(voter.setup().ttl(voter.replica().state())),
        seconds(voter.setup().lease().renewInterval()),
        seconds(voter.setup().lease().suspectTime()),
        voter.setup().database().maxLagBytes(),
        mode.isSynchronous() ? "quorum" : false,
        mode == ProtectionMode.PROTECTION,
        voter.replica().confirmations(voter.setup().database().confirmations()),
        PatroniView.flag(node.isPaused()),
        voter.setup().settingsHash(),
        voter
            .replica()
            .state()
            .flatMap(DatabaseState::serverSettings)
            .map(shared -> shared.since().toString()));
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1000.0;
  }
}
