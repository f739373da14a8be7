# Prometheus alerts for Regent. docs/monitoring.md has a section for each.
#
# Severity "page" means that writes have probably stopped; "ticket" can wait for working hours.
# Every node reports on the whole database, so the rules aggregate with min or max, never with sum.
groups:
  - name: regent
    # This applies whatever the evaluation_interval of your Prometheus is.
    interval: 5s
    rules:
      - alert: RegentNoPrimary
        expr: max by (database) (regent_primary) == 0
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.database }}: no reachable node is a writable primary"
          description: "This has lasted longer than a normal failover. `regent status` shows what Regent is waiting for."
          runbook: docs/monitoring.md#regentnoprimary

      - alert: RegentNoMajority
        expr: max by (database) (regent_quorum) == 0
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.database }}: too few voters can reach each other"
          description: "Regent cannot fail over, and the primary stops when its lease expires, unless failover is paused. Bring back another voter, or repair the network."
          runbook: docs/monitoring.md#regentnomajority

      - alert: RegentClusterDown
        expr: max by (job) (up{job="regent"}) == 0
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "No Regent node is responding"
          description: "All daemons are down, or Prometheus cannot reach them. The other alerts have no data and cannot fire."
          runbook: docs/monitoring.md#regentclusterdown

      - alert: RegentNodeSilent
        expr: up{job="regent"} == 0
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }}: the Regent daemon is not responding"
          description: "Check the machine and `systemctl status regent`. Until the node is back, one more failure may stop writes."
          runbook: docs/monitoring.md#regentnodesilent

      - alert: RegentNotRedundant
        expr: max by (database) (regent_redundant) == 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.database }}: one more failure may stop writes"
          description: "`regent status` lists the reasons. Do not restart any node until they are fixed."
          runbook: docs/monitoring.md#regentnotredundant

      - alert: RegentFailover
        expr: max by (database, reason) (increase(regent_primary_revocations_total{reason!~"switchover.*"}[10m])) > 0
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.database }}: the primary lost its role ({{ $labels.reason }})"
          description: "`regent status` shows whether a new primary is serving, and `regent history` shows what happened."
          runbook: docs/monitoring.md#regentfailover

      - alert: RegentPaused
        expr: max by (database) (regent_paused) == 1
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.database }}: automatic failover has been paused for an hour"
          description: "A failed primary would not be replaced. If the maintenance is finished, run `regent resume`."
          runbook: docs/monitoring.md#regentpaused

      - alert: RegentLeaseLate
        expr: >-
          min by (database) (quantile_over_time(0.9, regent_lease_renewal_age_seconds[10m])) > 1
          and on (database) max by (database) (min_over_time(regent_settled[10m])) == 1
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.database }}: the primary renews its lease late"
          description: "Longer delays cause a failover. Look for an overloaded CPU, a slow disk or packet loss on the primary."
          runbook: docs/monitoring.md#regentleaselate

      - alert: RegentStandbyBehind
        expr: >-
          max by (database, member) (regent_replay_lag_bytes) > 1e9
          unless on (database, member) max by (database, member) (regent_apply_delay_seconds) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.member }} has {{ $value | humanize1024 }}B of {{ $labels.database }} to replay"
          description: "A failover to this standby must wait for that replay. Look for a long-running query, paused replay or a slow disk."
          runbook: docs/monitoring.md#regentstandbybehind

      - alert: RegentNodeProblem
        expr: max by (database, member) (regent_node_problem) == 1
        for: 2m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.member }} cannot carry out its instruction for {{ $labels.database }}"
          description: "`regent status` shows the problem and what to do. PostgreSQL's log may have more detail."
          runbook: docs/monitoring.md#regentnodeproblem

      - alert: RegentWarning
        expr: max by (database, member, code) (regent_node_warning) == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.member }}, {{ $labels.database }}: {{ $labels.code }}"
          description: "Nothing has failed yet. `regent explain {{ $labels.code }}` explains the warning and how to fix it."
          runbook: docs/monitoring.md#regentwarning

      - alert: RegentBackupOld
        expr: >-
          time() - max by (database) (regent_backup_last_success_timestamp_seconds)
          > 1.5 * max by (database) (regent_backup_interval_seconds)
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.database }} has no recent backup"
          description: "The scheduled backups fail or do not finish. `regent status` and `regent backup list` show why."
          runbook: docs/monitoring.md#regentbackupold

      - alert: RegentArchiveGap
        expr: max by (database) (regent_backup_archive_gaps) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "The WAL archive of {{ $labels.database }} has a gap"
          description: "The time between the missing segment and the next backup cannot be restored. `regent backup list` names the segment."
          runbook: docs/monitoring.md#regentarchivegap

      - alert: RegentRestoreTestFailed
        expr: max by (database) (regent_restore_test_failed) == 1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The backups of {{ $labels.database }} failed their restore test"
          description: "A real restore may fail too. `regent status` shows why, and `regent backup test` repeats the test."
          runbook: docs/monitoring.md#regentrestoretestfailed

      - alert: RegentDiskFilling
        expr: min by (database, node) (regent_volume_time_left_seconds) < 1800
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "A volume of {{ $labels.node }} will be full within 30 minutes"
          description: "Regent will stop writes before it is full. `regent space` shows what takes the room."
          runbook: docs/monitoring.md#regentdiskfilling

      - alert: RegentWritesStopped
        expr: max by (database, member) (regent_node_warning{code=~"writes-stopped|new-sessions|connections-failing|commits-waiting"}) == 1
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.member }} cannot serve new writes"
          description: "It has no free space, cannot open sessions, or its commits are waiting. `regent status` shows which."
          runbook: docs/monitoring.md#regentwritesstopped

      - alert: RegentPoolerAddressNotHeld
        expr: max by (database, address) (regent_pooler_address_held) == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "No node of {{ $labels.database }} holds the pooler's address {{ $labels.address }}"
          description: "Applications that use it cannot connect. `regent status` shows why."
          runbook: docs/monitoring.md#regentpooleraddressnotheld

      - alert: RegentDamagedPages
        expr: max by (database, node) (regent_damaged_pages) == 1
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.node }} has damaged pages"
          description: "Queries may fail, and only the other nodes have this data. Run `regent repair`."
          runbook: docs/monitoring.md#regentdamagedpages

      - alert: RegentWraparound
        expr: max by (database) (regent_wraparound_ratio) >= 0.75
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.database }} is running out of transaction IDs"
          description: "PostgreSQL will refuse writes. `regent status` names what holds VACUUM back."
          runbook: docs/monitoring.md#regentwraparound

      - alert: RegentZoneAtRisk
        expr: min by (database, member_zone) (regent_zone_at_risk) == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.database }} would not survive the loss of zone {{ $labels.member_zone }}"
          description: "`regent status` names the cause, and the command that corrects it."
          runbook: docs/monitoring.md#regentzoneatrisk
