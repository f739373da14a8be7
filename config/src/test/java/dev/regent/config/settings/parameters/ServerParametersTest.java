package dev.regent.config.settings.parameters;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerParametersTest {
  @ParameterizedTest
  @CsvSource({
    "recovery_min_apply_delay, 5min, Regent otherwise uses 0",
    "FSYNC, no, Regent uses on",
    "hot_standby, off, Regent uses on",
    "max_wal_senders, 3, Regent uses at least 6",
    "max_replication_slots, 3, Regent uses at least 4",
    "pre_auth_delay, 10, Regent uses 0",
    "port, 5433, Regent uses its own value",
    "synchronous_commit, local, recommended: on",
    "synchronous_commit, remote_write, recommended: on",
    "max_standby_streaming_delay, -1, recommended: 0 to 5min",
    "max_standby_archive_delay, 1h, recommended: 0 to 5min",
    "checkpoint_timeout, 1h, recommended: at most 15min",
    "max_slot_wal_keep_size, -1, recommended: a size",
    "superuser_reserved_connections, 0, recommended: 2 or more",
    "wal_receiver_timeout, 0ms, recommended: a time",
  })
  void anUnsafeSettingIsReportedWithTheValueThatAppliesInstead(
      String name, String value, String instead) {
    assertThat(ServerParameters.finding(name, value, "here", 2))
        .hasValueSatisfying(text ->
            assertThat(text)
                .startsWithIgnoringCase(name + " = " + value + " (here): ")
                .endsWith("; " + instead));
  }

  @ParameterizedTest
  @CsvSource({
    "recovery_min_apply_delay, 0s",
    "fsync, TRUE",
    "max_wal_senders, 6",
    "max_wal_senders, 10",
    "synchronous_commit, on",
    "max_standby_streaming_delay, 30s",
    "max_standby_streaming_delay, 300000",
    "checkpoint_timeout, 900",
    "checkpoint_timeout, 15min",
    "shared_buffers, 4GB",
    "default_transaction_isolation, serializable",
    "work_mem, 1GB",
  })
  void harmlessSettingsAreLeftToTheOperator(String name, String value) {
    assertThat(ServerParameters.finding(name, value, "here", 2)).isEmpty();
  }

  @Test
  void eachVersionGetsOnlyTheSettingsThatItKnows() {
    assertThat(ServerParameters.fixed(13)).containsKeys("promote_trigger_file", "track_activities");
    assertThat(ServerParameters.fixed(15)).containsKey("db_user_namespace");
    assertThat(ServerParameters.fixed(16)).doesNotContainKey("promote_trigger_file");
    assertThat(ServerParameters.fixed(17))
        .containsEntry("allow_alter_system", "on")
        .doesNotContainKeys("db_user_namespace", "idle_replication_slot_timeout");
    assertThat(ServerParameters.fixed(18)).containsEntry("idle_replication_slot_timeout", "0");
  }
}
