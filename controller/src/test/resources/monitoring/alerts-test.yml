# Tests which situations fire an alert. Run it with `promtool test rules`.
rule_files:
  - ../../../../../config/examples/monitoring/regent-alerts.yml
evaluation_interval: 15s

tests:
  # A failover of a few seconds appears in at most one scrape, and does not page the operator.
  - name: failover
    interval: 15s
    input_series:
      - series: 'regent_primary{database="orders",node="a"}'
        values: 1x4 0x60
      - series: 'regent_primary{database="orders",node="b"}'
        values: 0x5 1x59
      - series: 'regent_primary_revocations_total{database="orders",node="a",reason="silent"}'
        values: 0x4 1x60
      - series: 'regent_primary_revocations_total{database="orders",node="b",reason="silent"}'
        values: 0x4 1x60
      - series: 'regent_primary_revocations_total{database="orders",node="b",reason="switchover"}'
        values: 0x4 5x60
    alert_rule_test:
      - alertname: RegentNoPrimary
        eval_time: 2m
      - alertname: RegentFailover
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: ticket, database: orders, reason: silent}
            exp_annotations:
              summary: "orders: the primary lost its role (silent)"
              description: "`regent status` shows whether a new primary is serving, and `regent history` shows what happened."
              runbook: docs/monitoring.md#regentfailover

  # No primary accepts writes, and one of three daemons is silent. That causes one page and one ticket.
  - name: nothing writes
    interval: 15s
    input_series:
      - series: 'regent_primary{database="orders",node="b"}'
        values: 0x20
      - series: 'regent_quorum{database="orders",node="b"}'
        values: 1x20
      - series: 'up{job="regent",instance="10.0.0.1:7480"}'
        values: 0x20
    alert_rule_test:
      - alertname: RegentNoPrimary
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: page, database: orders}
            exp_annotations:
              summary: "orders: no reachable node is a writable primary"
              description: "This has lasted longer than a normal failover. `regent status` shows what Regent is waiting for."
              runbook: docs/monitoring.md#regentnoprimary
      - alertname: RegentNoMajority
        eval_time: 3m
      - alertname: RegentNodeSilent
        eval_time: 1m
      - alertname: RegentNodeSilent
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: ticket, job: regent, instance: "10.0.0.1:7480"}
            exp_annotations:
              summary: "10.0.0.1:7480: the Regent daemon is not responding"
              description: "Check the machine and `systemctl status regent`. Until the node is back, one more failure may stop writes."
              runbook: docs/monitoring.md#regentnodesilent

  # One voter that is cut off hears no renewals; the others do.
  - name: lease
    interval: 15s
    input_series:
      - series: 'regent_settled{database="orders",node="a"}'
        values: 1x60
      - series: 'regent_lease_renewal_age_seconds{database="orders",node="a"}'
        values: 0.2x40 1.7x40
      - series: 'regent_lease_renewal_age_seconds{database="orders",node="b"}'
        values: 300x80
    alert_rule_test:
      - alertname: RegentLeaseLate
        eval_time: 9m
      - alertname: RegentLeaseLate
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: ticket, database: orders}
            exp_annotations:
              summary: "orders: the primary renews its lease late"
              description: "Longer delays cause a failover. Look for an overloaded CPU, a slow disk or packet loss on the primary."
              runbook: docs/monitoring.md#regentleaselate

  - name: all nodes are down
    interval: 15s
    input_series:
      - series: 'up{job="regent",instance="10.0.0.1:7480"}'
        values: 0x20
      - series: 'up{job="regent",instance="10.0.0.2:7480"}'
        values: 1x8 0x11
    alert_rule_test:
      - alertname: RegentClusterDown
        eval_time: 2m
      - alertname: RegentClusterDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: page, job: regent}
            exp_annotations:
              summary: "No Regent node is responding"
              description: "All daemons are down, or Prometheus cannot reach them. The other alerts have no data and cannot fire."
              runbook: docs/monitoring.md#regentclusterdown

  - name: the backups stop
    interval: 1m
    input_series:
      - series: 'regent_backup_last_success_timestamp_seconds{database="orders",node="a"}'
        values: 60x400
      - series: 'regent_backup_interval_seconds{database="orders",node="a"}'
        values: 7200x400
    alert_rule_test:
      - alertname: RegentBackupOld
        eval_time: 239m
      - alertname: RegentBackupOld
        eval_time: 245m
        exp_alerts:
          - exp_labels: {severity: ticket, database: orders}
            exp_annotations:
              summary: "orders has no recent backup"
              description: "The scheduled backups fail or do not finish. `regent status` and `regent backup list` show why."
              runbook: docs/monitoring.md#regentbackupold

  - name: a gap that closes, and one that stays
    interval: 1m
    input_series:
      - series: 'regent_backup_archive_gaps{database="orders",node="a"}'
        values: 0x4 1x2 0x9 1x30
    alert_rule_test:
      - alertname: RegentArchiveGap
        eval_time: 20m
      - alertname: RegentArchiveGap
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: ticket, database: orders}
            exp_annotations:
              summary: "The WAL archive of orders has a gap"
              description: "The time between the missing segment and the next backup cannot be restored. `regent backup list` names the segment."
              runbook: docs/monitoring.md#regentarchivegap

  - name: a restore test that passes, and one that fails
    interval: 1m
    input_series:
      - series: 'regent_restore_test_failed{database="orders",node="a"}'
        values: 0x10 1x10
    alert_rule_test:
      - alertname: RegentRestoreTestFailed
        eval_time: 10m
      - alertname: RegentRestoreTestFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: ticket, database: orders}
            exp_annotations:
              summary: "The backups of orders failed their restore test"
              description: "A real restore may fail too. `regent status` shows why, and `regent backup test` repeats the test."
              runbook: docs/monitoring.md#regentrestoretestfailed

  - name: RegentDiskFilling fires only past its limit
    interval: 1m
    input_series:
      - series: 'regent_volume_time_left_seconds{database="orders",node="a"}'
        values: 7200x10 900x10
    alert_rule_test:
      - alertname: RegentDiskFilling
        eval_time: 10m
      - alertname: RegentDiskFilling
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: page, database: orders, node: a}
            exp_annotations:
              summary: "A volume of a will be full within 30 minutes"
              description: "Regent will stop writes before it is full. `regent space` shows what takes the room."
              runbook: docs/monitoring.md#regentdiskfilling

  - name: RegentWritesStopped fires only past its limit
    interval: 1m
    input_series:
      - series: 'regent_node_warning{database="orders",node="a",member="a",code="writes-stopped"}'
        values: 0x10 1x10
    alert_rule_test:
      - alertname: RegentWritesStopped
        eval_time: 10m
      - alertname: RegentWritesStopped
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: page, database: orders, member: a}
            exp_annotations:
              summary: "a cannot serve new writes"
              description: "It has no free space, cannot open sessions, or its commits are waiting. `regent status` shows which."
              runbook: docs/monitoring.md#regentwritesstopped

  - name: RegentPoolerAddressNotHeld fires only while no node holds the address
    interval: 1m
    input_series:
      - series: 'regent_pooler_address_held{database="orders",node="w",member="a",address="10.0.0.101/24"}'
        values: 1x4 0x16
      - series: 'regent_pooler_address_held{database="orders",node="w",member="b",address="10.0.0.101/24"}'
        values: 0x4 1x6 0x9
    alert_rule_test:
      - alertname: RegentPoolerAddressNotHeld
        eval_time: 10m
      - alertname: RegentPoolerAddressNotHeld
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: page, database: orders, address: 10.0.0.101/24}
            exp_annotations:
              summary: "No node of orders holds the pooler's address 10.0.0.101/24"
              description: "Applications that use it cannot connect. `regent status` shows why."
              runbook: docs/monitoring.md#regentpooleraddressnotheld

  - name: RegentDamagedPages fires only past its limit
    interval: 1m
    input_series:
      - series: 'regent_damaged_pages{database="orders",node="a"}'
        values: 0x10 1x10
    alert_rule_test:
      - alertname: RegentDamagedPages
        eval_time: 10m
      - alertname: RegentDamagedPages
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: page, database: orders, node: a}
            exp_annotations:
              summary: "a has damaged pages"
              description: "Queries may fail, and only the other nodes have this data. Run `regent repair`."
              runbook: docs/monitoring.md#regentdamagedpages

  - name: RegentWraparound fires only past its limit
    interval: 1m
    input_series:
      - series: 'regent_wraparound_ratio{database="orders",node="a"}'
        values: 0.6x10 0.8x10
    alert_rule_test:
      - alertname: RegentWraparound
        eval_time: 10m
      - alertname: RegentWraparound
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: page, database: orders}
            exp_annotations:
              summary: "orders is running out of transaction IDs"
              description: "PostgreSQL will refuse writes. `regent status` names what holds VACUUM back."
              runbook: docs/monitoring.md#regentwraparound

  # A node without a majority says that every zone is at risk, which alone raises no alert.
  - name: zone at risk
    interval: 1m
    input_series:
      - series: 'regent_zone_at_risk{database="orders",node="a",member_zone="east"}'
        values: 1x12
      - series: 'regent_zone_at_risk{database="orders",node="a",member_zone="west"}'
        values: 0x12
      - series: 'regent_zone_at_risk{database="orders",node="b",member_zone="west"}'
        values: 1x12
    alert_rule_test:
      - alertname: RegentZoneAtRisk
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: ticket, database: orders, member_zone: east}
            exp_annotations:
              summary: "orders would not survive the loss of zone east"
              description: "`regent status` names the cause, and the command that corrects it."
              runbook: docs/monitoring.md#regentzoneatrisk
