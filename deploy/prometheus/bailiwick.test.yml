# Unit tests of the alerts: `promtool test rules bailiwick.test.yml`. Every alert has a case in which it fires
# and one, of the same metrics, in which it does not; a test of the project counts them.
rule_files:
  - bailiwick.rules.yml

evaluation_interval: 1m

tests:
  - name: ServiceDown fires
    interval: 1m
    input_series:
      - series: 'up{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '0x20'
    alert_rule_test:
      - alertname: BailiwickServiceDown
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'page'
            exp_annotations:
              summary: 'bailiwick-vault at vault-1:7461 does not answer when its metrics are read'
              runbook_url: docs/runbooks.md#alert-BailiwickServiceDown
  - name: ServiceDown is quiet
    interval: 1m
    input_series:
      - series: 'up{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '1x20'
      - series: 'up{job="other"}'
        values: '0x20'
    alert_rule_test:
      - alertname: BailiwickServiceDown
        eval_time: 5m
        exp_alerts: []
  - name: HealthUnknown fires for an hour after a job has lost its last target
    interval: 1m
    input_series:
      - series: 'up{instance="a",job="bailiwick-vault"}'
        values: '1x90'
      - series: 'up{instance="e",job="bailiwick-edge"}'
        values: '1x10 stale'
    alert_rule_test:
      - alertname: BailiwickHealthUnknown
        eval_time: 10m
        exp_alerts: []
      - alertname: BailiwickHealthUnknown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: bailiwick-edge, severity: page}
            exp_annotations:
              summary: 'Prometheus has no target of bailiwick-edge, so other alerts cannot fire'
              runbook_url: docs/runbooks.md#alert-BailiwickHealthUnknown
      - alertname: BailiwickHealthUnknown
        eval_time: 75m
        exp_alerts: []
  - name: HealthUnknown lasts while there is no target at all
    interval: 1m
    input_series:
      - series: 'up{instance="a",job="bailiwick-vault"}'
        values: '1x10 stale'
    alert_rule_test:
      - alertname: BailiwickHealthUnknown
        eval_time: 90m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: 'Prometheus has no target of Bailiwick, so other alerts cannot fire'
              runbook_url: docs/runbooks.md#alert-BailiwickHealthUnknown
  - name: HealthUnknown fires for the one jurisdiction whose leader exports nothing
    interval: 1m
    input_series:
      - series: 'up{instance="a",job="bailiwick-vault"}'
        values: '1x30'
      - series: 'bailiwick_group_leading{instance="a",jurisdiction="FR",partition="0"}'
        values: '1x30'
      - series: 'bailiwick_build_info{instance="a",version="1.10.0"}'
        values: '1x30'
      - series: 'bailiwick_jurisdiction_frozen{instance="a",jurisdiction="FR"}'
        values: '0x30'
      - series: 'bailiwick_jurisdiction_frozen{instance="a",jurisdiction="DE"}'
        values: '0x30'
      - series: 'bailiwick_jurisdiction_stores_records{instance="a",jurisdiction="DE"}'
        values: '1x30'
    alert_rule_test:
      - alertname: BailiwickHealthUnknown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {jurisdiction: FR, severity: page}
            exp_annotations:
              summary: 'no leader reports the health of FR, so other alerts cannot fire'
              runbook_url: docs/runbooks.md#alert-BailiwickHealthUnknown
  - name: HealthUnknown fires for a jurisdiction whose vaults have all vanished
    interval: 1m
    input_series:
      - series: 'up{instance="b",job="bailiwick-vault"}'
        values: '1x90'
      - series: 'bailiwick_jurisdiction_stores_records{instance="a",jurisdiction="FR"}'
        values: '1x10 stale'
    alert_rule_test:
      - alertname: BailiwickHealthUnknown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {jurisdiction: FR, severity: page}
            exp_annotations:
              summary: 'no leader reports the health of FR, so other alerts cannot fire'
              runbook_url: docs/runbooks.md#alert-BailiwickHealthUnknown
      - alertname: BailiwickHealthUnknown
        eval_time: 75m
        exp_alerts: []
  - name: HealthUnknown is quiet after an election, and when one of two edges is removed
    interval: 1m
    input_series:
      - series: 'up{instance="a",job="bailiwick-vault"}'
        values: '1x30'
      - series: 'bailiwick_group_leading{instance="a",jurisdiction="FR",partition="0"}'
        values: '1x30'
      - series: 'bailiwick_build_info{instance="a",version="1.6.0"}'
        values: '1x30'
      - series: 'bailiwick_jurisdiction_frozen{instance="a",jurisdiction="FR"}'
        values: '0x30'
      - series: 'bailiwick_jurisdiction_stores_records{instance="b",jurisdiction="FR"}'
        values: '1x5 stale'
      - series: 'bailiwick_jurisdiction_stores_records{instance="a",jurisdiction="FR"}'
        values: '_x8 1x22'
      - series: 'up{instance="e",job="bailiwick-edge"}'
        values: '1x30'
      - series: 'up{instance="f",job="bailiwick-edge"}'
        values: '1x5 stale'
    alert_rule_test:
      - alertname: BailiwickHealthUnknown
        eval_time: 7m
        exp_alerts: []
      - alertname: BailiwickHealthUnknown
        eval_time: 20m
        exp_alerts: []
  - name: HealthUnknown is quiet in an organisation that has only approvers
    interval: 1m
    input_series:
      - series: 'up{instance="l",job="bailiwick-approver"}'
        values: '1x30'
    alert_rule_test:
      - alertname: BailiwickHealthUnknown
        eval_time: 20m
        exp_alerts: []
  - name: Degraded names a member across a change of the leader, but none that is unknown or awaits keys
    interval: 1m
    input_series:
      - series: 'bailiwick_member_state{instance="a",jurisdiction="FR",role="desk",member="desk-1",state="down"}'
        values: '1x2 stale'
      - series: 'bailiwick_member_state{instance="b",jurisdiction="FR",role="desk",member="desk-1",state="down"}'
        values: '_x3 1x10'
      - series: 'bailiwick_member_state{instance="a",jurisdiction="FR",role="legal-review",member="legal-1",state="unknown"}'
        values: '1x10'
      - series: 'bailiwick_member_state{instance="a",jurisdiction="FR",role="legal-review",member="legal-2",state="awaits-keys"}'
        values: '1x10'
    alert_rule_test:
      - alertname: BailiwickDegraded
        eval_time: 6m
        exp_alerts:
          - exp_labels: {jurisdiction: FR, role: desk, member: desk-1, state: down, severity: ticket}
            exp_annotations:
              summary: 'desk-1 needs an operator: its state is down'
              runbook_url: docs/runbooks.md#alert-BailiwickDegraded
  - name: Degraded fires for a service that is not ready
    interval: 1m
    input_series:
      - series: 'bailiwick_ready{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '0x20'
    alert_rule_test:
      - alertname: BailiwickDegraded
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'ticket'
              state: 'not-ready'
            exp_annotations:
              summary: 'vault-1:7461 needs an operator: its state is not-ready'
              runbook_url: docs/runbooks.md#alert-BailiwickDegraded
  - name: Degraded is quiet for a service that becomes ready
    interval: 1m
    input_series:
      - series: 'bailiwick_ready{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '0 0 0 1x20'
    alert_rule_test:
      - alertname: BailiwickDegraded
        eval_time: 10m
        exp_alerts: []
  - name: Degraded fires
    interval: 1m
    input_series:
      - series: 'bailiwick_degraded{instance="edge-1:7461",job="bailiwick-edge"}'
        values: '1x20'
    alert_rule_test:
      - alertname: BailiwickDegraded
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              instance: 'edge-1:7461'
              job: 'bailiwick-edge'
              severity: 'ticket'
              state: 'degraded'
            exp_annotations:
              summary: 'edge-1:7461 needs an operator: its state is degraded'
              runbook_url: docs/runbooks.md#alert-BailiwickDegraded
  - name: Degraded is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_degraded{instance="edge-1:7461",job="bailiwick-edge"}'
        values: '1 1 1 0x20'
    alert_rule_test:
      - alertname: BailiwickDegraded
        eval_time: 10m
        exp_alerts: []
  - name: GroupWithoutLeader fires
    interval: 1m
    input_series:
      - series: 'bailiwick_group_has_leader{group="3",jurisdiction="FR",partition="0",instance="a"}'
        values: '0x10'
      - series: 'bailiwick_group_has_leader{group="3",jurisdiction="FR",partition="0",instance="b"}'
        values: '0x10'
    alert_rule_test:
      - alertname: BailiwickGroupWithoutLeader
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              severity: 'page'
            exp_annotations:
              summary: 'FR/0 has no leader with a majority of its voters: it can neither write nor read'
              runbook_url: docs/runbooks.md#alert-BailiwickGroupWithoutLeader
  - name: GroupWithoutLeader is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_group_has_leader{group="3",jurisdiction="FR",partition="0",instance="a"}'
        values: '0x10'
      - series: 'bailiwick_group_has_leader{group="3",jurisdiction="FR",partition="0",instance="b"}'
        values: '1x10'
    alert_rule_test:
      - alertname: BailiwickGroupWithoutLeader
        eval_time: 2m
        exp_alerts: []
  - name: ReplicaFaulty fires for a replica that has stopped
    interval: 1m
    input_series:
      - series: 'bailiwick_group_running{group="3",jurisdiction="FR",partition="0",instance="vault-1:7461",job="bailiwick-vault"}'
        values: '0x10'
    alert_rule_test:
      - alertname: BailiwickReplicaFaulty
        eval_time: 1m
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'page'
            exp_annotations:
              summary: 'the replica of FR/0 on vault-1:7461 is damaged, stopped, stuck or waiting for its disk'
              runbook_url: docs/runbooks.md#alert-BailiwickReplicaFaulty
  - name: ReplicaFaulty is quiet for a replica that runs
    interval: 1m
    input_series:
      - series: 'bailiwick_group_running{group="3",jurisdiction="FR",partition="0",instance="vault-1:7461",job="bailiwick-vault"}'
        values: '1x10'
    alert_rule_test:
      - alertname: BailiwickReplicaFaulty
        eval_time: 1m
        exp_alerts: []
  - name: ReplicaDiffers fires
    interval: 1m
    input_series:
      - series: 'bailiwick_group_differs{group="3",jurisdiction="FR",partition="0",instance="vault-1:7461",job="bailiwick-vault"}'
        values: '1x10'
    alert_rule_test:
      - alertname: BailiwickReplicaDiffers
        eval_time: 1m
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'page'
            exp_annotations:
              summary: 'the replica of FR/0 on vault-1:7461 differs from others, and has stopped serving'
              runbook_url: docs/runbooks.md#alert-BailiwickReplicaDiffers
  - name: ReplicaDiffers is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_group_differs{group="3",jurisdiction="FR",partition="0",instance="vault-1:7461",job="bailiwick-vault"}'
        values: '0x10'
    alert_rule_test:
      - alertname: BailiwickReplicaDiffers
        eval_time: 1m
        exp_alerts: []
  - name: ReplicaFaulty fires
    interval: 1m
    input_series:
      - series: 'bailiwick_group_faulty{group="3",jurisdiction="FR",partition="0",instance="vault-1:7461"}'
        values: '1x2'
    alert_rule_test:
      - alertname: BailiwickReplicaFaulty
        eval_time: 1m
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              instance: 'vault-1:7461'
              severity: 'page'
            exp_annotations:
              summary: 'the replica of FR/0 on vault-1:7461 is damaged, stopped, stuck or waiting for its disk'
              runbook_url: docs/runbooks.md#alert-BailiwickReplicaFaulty
  - name: ReplicaFaulty is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_group_faulty{group="3",jurisdiction="FR",partition="0",instance="vault-1:7461"}'
        values: '0x2'
    alert_rule_test:
      - alertname: BailiwickReplicaFaulty
        eval_time: 1m
        exp_alerts: []
  - name: DiskDamage fires
    interval: 1m
    input_series:
      - series: 'bailiwick_disk_damage_timestamp_seconds{instance="vault-1:7461"}'
        values: '0 30 30'
    alert_rule_test:
      - alertname: BailiwickDiskDamage
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              severity: 'ticket'
            exp_annotations:
              summary: 'vault-1:7461 has found a damaged file on its disk'
              runbook_url: docs/runbooks.md#alert-BailiwickDiskDamage
  - name: DiskDamage is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_disk_damage_timestamp_seconds{instance="vault-1:7461"}'
        values: '0x2'
    alert_rule_test:
      - alertname: BailiwickDiskDamage
        eval_time: 1m
        exp_alerts: []
  - name: FollowerLags fires
    interval: 1m
    input_series:
      - series: 'bailiwick_group_lag_entries{group="3",jurisdiction="FR",partition="0",member="2"}'
        values: '5000x20'
    alert_rule_test:
      - alertname: BailiwickFollowerLags
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              member: '2'
              severity: 'ticket'
            exp_annotations:
              summary: 'node 2 is 5000 entries behind in FR/0'
              runbook_url: docs/runbooks.md#alert-BailiwickFollowerLags
  - name: FollowerLags is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_group_lag_entries{group="3",jurisdiction="FR",partition="0",member="2"}'
        values: '5000 3000 0x20'
    alert_rule_test:
      - alertname: BailiwickFollowerLags
        eval_time: 10m
        exp_alerts: []
  - name: LogTimeAhead fires
    interval: 1m
    input_series:
      - series: 'bailiwick_group_log_time_ahead_seconds{group="3",jurisdiction="FR",partition="0",instance="vault-1:7461",job="bailiwick-vault"}'
        values: '3600x20'
    alert_rule_test:
      - alertname: BailiwickLogTimeAhead
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'ticket'
            exp_annotations:
              summary: 'the log of FR/0 is 1h 0m 0s ahead of the clock of vault-1:7461'
              runbook_url: docs/runbooks.md#alert-BailiwickLogTimeAhead
  - name: LogTimeAhead is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_group_log_time_ahead_seconds{group="3",jurisdiction="FR",partition="0",instance="vault-1:7461",job="bailiwick-vault"}'
        values: '3600 2 0x20'
    alert_rule_test:
      - alertname: BailiwickLogTimeAhead
        eval_time: 10m
        exp_alerts: []
  - name: LastContactSlow fires
    interval: 1m
    input_series:
      - series: 'bailiwick_group_last_contact_seconds{group="3",jurisdiction="FR",partition="0",instance="vault-1:7461",job="bailiwick-vault"}'
        values: '1x60'
    alert_rule_test:
      - alertname: BailiwickLastContactSlow
        eval_time: 40m
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'ticket'
            exp_annotations:
              summary: 'vault-1:7461 hears from the members of FR/0 late: there may soon be an election'
              runbook_url: docs/runbooks.md#alert-BailiwickLastContactSlow
  - name: LastContactSlow is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_group_last_contact_seconds{group="3",jurisdiction="FR",partition="0",instance="vault-1:7461",job="bailiwick-vault"}'
        values: '0.05x34 1x6'
    alert_rule_test:
      - alertname: BailiwickLastContactSlow
        eval_time: 40m
        exp_alerts: []
  - name: CommitSlow fires
    interval: 1m
    input_series:
      - series: 'bailiwick_group_commit_seconds_bucket{group="3",jurisdiction="FR",partition="0",le="0.5"}'
        values: '0+50x100'
      - series: 'bailiwick_group_commit_seconds_bucket{group="3",jurisdiction="FR",partition="0",le="2.0"}'
        values: '0+100x100'
      - series: 'bailiwick_group_commit_seconds_bucket{group="3",jurisdiction="FR",partition="0",le="+Inf"}'
        values: '0+100x100'
    alert_rule_test:
      - alertname: BailiwickCommitSlow
        eval_time: 70m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: '1 of 100 commands of FR takes more than 1.97s'
              runbook_url: docs/runbooks.md#alert-BailiwickCommitSlow
  - name: CommitSlow is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_group_commit_seconds_bucket{group="3",jurisdiction="FR",partition="0",le="0.1"}'
        values: '0+100x100'
      - series: 'bailiwick_group_commit_seconds_bucket{group="3",jurisdiction="FR",partition="0",le="0.5"}'
        values: '0+100x100'
      - series: 'bailiwick_group_commit_seconds_bucket{group="3",jurisdiction="FR",partition="0",le="2.0"}'
        values: '0+100x100'
      - series: 'bailiwick_group_commit_seconds_bucket{group="3",jurisdiction="FR",partition="0",le="+Inf"}'
        values: '0+100x100'
    alert_rule_test:
      - alertname: BailiwickCommitSlow
        eval_time: 70m
        exp_alerts: []
  - name: WalFsyncSlow fires
    interval: 1m
    input_series:
      - series: 'bailiwick_wal_fsync_seconds_bucket{instance="vault-1:7461",job="bailiwick-vault",le="0.1"}'
        values: '0+50x100'
      - series: 'bailiwick_wal_fsync_seconds_bucket{instance="vault-1:7461",job="bailiwick-vault",le="0.2"}'
        values: '0+100x100'
      - series: 'bailiwick_wal_fsync_seconds_bucket{instance="vault-1:7461",job="bailiwick-vault",le="+Inf"}'
        values: '0+100x100'
    alert_rule_test:
      - alertname: BailiwickWalFsyncSlow
        eval_time: 70m
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              severity: 'ticket'
            exp_annotations:
              summary: 'the disk of vault-1:7461 takes 198ms for 1 of 100 syncs'
              runbook_url: docs/runbooks.md#alert-BailiwickWalFsyncSlow
  - name: WalFsyncSlow is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_wal_fsync_seconds_bucket{instance="vault-1:7461",job="bailiwick-vault",le="0.01"}'
        values: '0+100x100'
      - series: 'bailiwick_wal_fsync_seconds_bucket{instance="vault-1:7461",job="bailiwick-vault",le="0.1"}'
        values: '0+100x100'
      - series: 'bailiwick_wal_fsync_seconds_bucket{instance="vault-1:7461",job="bailiwick-vault",le="+Inf"}'
        values: '0+100x100'
    alert_rule_test:
      - alertname: BailiwickWalFsyncSlow
        eval_time: 70m
        exp_alerts: []
  - name: DiskFills fires
    interval: 1m
    input_series:
      - series: 'bailiwick_disk_free_bytes{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '250-0.4x600'
      - series: 'bailiwick_disk_size_bytes{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '1000x600'
    alert_rule_test:
      - alertname: BailiwickDiskFills
        eval_time: 7h
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'ticket'
            exp_annotations:
              summary: 'the disk of vault-1:7461 is full within a day'
              runbook_url: docs/runbooks.md#alert-BailiwickDiskFills
  - name: DiskFills is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_disk_free_bytes{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '250x600'
      - series: 'bailiwick_disk_size_bytes{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '1000x600'
    alert_rule_test:
      - alertname: BailiwickDiskFills
        eval_time: 7h
        exp_alerts: []
  - name: DiskAlmostFull fires
    interval: 1m
    input_series:
      - series: 'bailiwick_disk_free_bytes{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '50x20'
      - series: 'bailiwick_disk_size_bytes{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '1000x20'
    alert_rule_test:
      - alertname: BailiwickDiskAlmostFull
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'page'
            exp_annotations:
              summary: 'the disk of vault-1:7461 has less than a tenth left; when it is full, the process stops'
              runbook_url: docs/runbooks.md#alert-BailiwickDiskAlmostFull
  - name: DiskAlmostFull is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_disk_free_bytes{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '500x20'
      - series: 'bailiwick_disk_size_bytes{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '1000x20'
    alert_rule_test:
      - alertname: BailiwickDiskAlmostFull
        eval_time: 10m
        exp_alerts: []
  - name: GroupLarge fires
    interval: 1m
    input_series:
      - series: 'bailiwick_group_records_limit{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '2000000000x90'
      - series: 'bailiwick_group_records{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0",group="1"}'
        values: '1200000000x90'
    alert_rule_test:
      - alertname: BailiwickGroupLarge
        eval_time: 70m
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              jurisdiction: 'FR'
              partition: '0'
              group: '1'
              severity: 'ticket'
            exp_annotations:
              summary: 'FR/0 is 60% full on vault-1:7461; a full group takes no records'
              runbook_url: docs/runbooks.md#alert-BailiwickGroupLarge
  - name: GroupLarge is quiet, also where two partitions add up to more
    interval: 1m
    input_series:
      - series: 'bailiwick_group_records_limit{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '2000000000x90'
      - series: 'bailiwick_group_records{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0",group="2"}'
        values: '600000000x90'
      - series: 'bailiwick_group_records{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="1",group="3"}'
        values: '600000000x90'
    alert_rule_test:
      - alertname: BailiwickGroupLarge
        eval_time: 70m
        exp_alerts: []
  - name: VersionsDiffer fires
    interval: 1m
    input_series:
      - series: 'bailiwick_build_info{version="1",instance="a"}'
        values: '1x1600'
      - series: 'bailiwick_build_info{version="2",instance="b"}'
        values: '1x1600'
    alert_rule_test:
      - alertname: BailiwickVersionsDiffer
        eval_time: 25h
        exp_alerts:
          - exp_labels:
              severity: 'ticket'
            exp_annotations:
              summary: '2 versions have been running side by side for a day: an upgrade was not finished'
              runbook_url: docs/runbooks.md#alert-BailiwickVersionsDiffer
  - name: VersionsDiffer is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_build_info{version="1",instance="a"}'
        values: '1x1600'
      - series: 'bailiwick_build_info{version="1",instance="b"}'
        values: '1x1600'
    alert_rule_test:
      - alertname: BailiwickVersionsDiffer
        eval_time: 25h
        exp_alerts: []
  - name: RecordsNotTakenFast fires
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_records_total{instance="edge-1:7481",job="bailiwick-edge",status="stored"}'
        values: '0+95x100'
      - series: 'bailiwick_edge_records_total{instance="edge-1:7481",job="bailiwick-edge",status="unknown"}'
        values: '0+5x100'
    alert_rule_test:
      - alertname: BailiwickRecordsNotTakenFast
        eval_time: 70m
        exp_alerts:
          - exp_labels:
              severity: 'page'
            exp_annotations:
              summary: '5% of records are not accepted: the month''s error budget will be used up in two days'
              runbook_url: docs/runbooks.md#alert-BailiwickRecordsNotTakenFast
  - name: RecordsNotTakenFast is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_records_total{instance="edge-1:7481",job="bailiwick-edge",status="stored"}'
        values: '0+100x100'
      - series: 'bailiwick_edge_records_total{instance="edge-1:7481",job="bailiwick-edge",status="unknown"}'
        values: '0x66 50+0x40'
    alert_rule_test:
      - alertname: BailiwickRecordsNotTakenFast
        eval_time: 70m
        exp_alerts: []
  - name: RecordsNotTakenSlow fires
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_records_total{instance="edge-1:7481",job="bailiwick-edge",status="stored"}'
        values: '0+99x500'
      - series: 'bailiwick_edge_records_total{instance="edge-1:7481",job="bailiwick-edge",status="unknown"}'
        values: '0+1x500'
    alert_rule_test:
      - alertname: BailiwickRecordsNotTakenSlow
        eval_time: 7h
        exp_alerts:
          - exp_labels:
              severity: 'ticket'
            exp_annotations:
              summary: '1% of records are not accepted: the month''s error budget will be used up in five days'
              runbook_url: docs/runbooks.md#alert-BailiwickRecordsNotTakenSlow
  - name: RecordsNotTakenSlow is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_records_total{instance="edge-1:7481",job="bailiwick-edge",status="stored"}'
        values: '0+100x500'
      - series: 'bailiwick_edge_records_total{instance="edge-1:7481",job="bailiwick-edge",status="unknown"}'
        values: '0x500'
    alert_rule_test:
      - alertname: BailiwickRecordsNotTakenSlow
        eval_time: 7h
        exp_alerts: []
  - name: RecordsNotStored fires
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_session_ready{instance="edge-1:7481",job="bailiwick-edge",jurisdiction="FR"}'
        values: '0x10'
      - series: 'bailiwick_edge_frozen{instance="edge-1:7481",job="bailiwick-edge",jurisdiction="FR"}'
        values: '0x10'
    alert_rule_test:
      - alertname: BailiwickRecordsNotStored
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              instance: 'edge-1:7481'
              job: 'bailiwick-edge'
              jurisdiction: 'FR'
              severity: 'page'
            exp_annotations:
              summary: 'edge-1:7481 cannot store records of FR'
              runbook_url: docs/runbooks.md#alert-BailiwickRecordsNotStored
  - name: RecordsNotStored fires on the word of the leader, unless the jurisdiction is frozen
    interval: 1m
    input_series:
      - series: 'bailiwick_jurisdiction_stores_records{instance="a",jurisdiction="FR"}'
        values: '0x10'
      - series: 'bailiwick_jurisdiction_stores_records{instance="a",jurisdiction="DE"}'
        values: '0x10'
      - series: 'bailiwick_jurisdiction_frozen{instance="a",jurisdiction="DE"}'
        values: '1x30'
    alert_rule_test:
      - alertname: BailiwickRecordsNotStored
        eval_time: 5m
        exp_alerts:
          - exp_labels: {jurisdiction: FR, severity: page}
            exp_annotations:
              summary: 'the cluster cannot store records of FR'
              runbook_url: docs/runbooks.md#alert-BailiwickRecordsNotStored
  - name: RecordsNotStored is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_session_ready{instance="edge-1:7481",job="bailiwick-edge",jurisdiction="FR"}'
        values: '0x10'
      - series: 'bailiwick_edge_frozen{instance="edge-1:7481",job="bailiwick-edge",jurisdiction="FR"}'
        values: '1x10'
    alert_rule_test:
      - alertname: BailiwickRecordsNotStored
        eval_time: 5m
        exp_alerts: []
  - name: EdgeWithoutLeader fires
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_has_leader{instance="edge-1:7481",job="bailiwick-edge",jurisdiction="FR"}'
        values: '0x10'
    alert_rule_test:
      - alertname: BailiwickEdgeWithoutLeader
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              instance: 'edge-1:7481'
              job: 'bailiwick-edge'
              jurisdiction: 'FR'
              severity: 'page'
            exp_annotations:
              summary: 'edge-1:7481 cannot store records of FR: no leader answers'
              runbook_url: docs/runbooks.md#alert-BailiwickEdgeWithoutLeader
  - name: EdgeWithoutLeader is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_has_leader{instance="edge-1:7481",job="bailiwick-edge",jurisdiction="FR"}'
        values: '1 0 1x10'
    alert_rule_test:
      - alertname: BailiwickEdgeWithoutLeader
        eval_time: 1m
        exp_alerts: []
  - name: EdgeOverloaded fires
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_overloaded_total{instance="edge-1:7481",job="bailiwick-edge"}'
        values: '0+60x100'
    alert_rule_test:
      - alertname: BailiwickEdgeOverloaded
        eval_time: 70m
        exp_alerts:
          - exp_labels:
              instance: 'edge-1:7481'
              job: 'bailiwick-edge'
              severity: 'ticket'
            exp_annotations:
              summary: 'edge-1:7481 refuses calls because its queue is full'
              runbook_url: docs/runbooks.md#alert-BailiwickEdgeOverloaded
  - name: EdgeOverloaded is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_overloaded_total{instance="edge-1:7481",job="bailiwick-edge"}'
        values: '0x66 60x40'
    alert_rule_test:
      - alertname: BailiwickEdgeOverloaded
        eval_time: 70m
        exp_alerts: []
  - name: EndingsUnusable fires for an hour after one such ending
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_unusable_endings_total{instance="edge-1:7481",job="bailiwick-edge"}'
        values: '0x10 1x80'
    alert_rule_test:
      - alertname: BailiwickEndingsUnusable
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              severity: 'ticket'
            exp_annotations:
              summary: "a backend's endings name only a number's digits, so those numbers stay on record with a doubtful end"
              runbook_url: docs/runbooks.md#alert-BailiwickEndingsUnusable
      - alertname: BailiwickEndingsUnusable
        eval_time: 80m
        exp_alerts: []
  - name: ChangesRefused fires for one event, and is quiet an hour later
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_refused_changes_total{instance="edge-1:7481",job="bailiwick-edge"}'
        values: '0x10 1x80'
    alert_rule_test:
      - alertname: BailiwickChangesRefused
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: 'ticket'
            exp_annotations:
              summary: 'the edges have refused a phone number, an ending or a deletion, so answers about that account may be wrong'
              runbook_url: docs/runbooks.md#alert-BailiwickChangesRefused
      - alertname: BailiwickChangesRefused
        eval_time: 80m
        exp_alerts: []
  - name: RecordsWithoutId fires for one event, and is quiet an hour later
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_records_without_id_total{instance="edge-1:7481",job="bailiwick-edge"}'
        values: '0x10 1x80'
    alert_rule_test:
      - alertname: BailiwickRecordsWithoutId
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: 'ticket'
            exp_annotations:
              summary: 'a backend sends records without an id, so each retry stores them again'
              runbook_url: docs/runbooks.md#alert-BailiwickRecordsWithoutId
      - alertname: BailiwickRecordsWithoutId
        eval_time: 80m
        exp_alerts: []
  - name: FeedRefused fires
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_feed_records_total{instance="edge-1:7481",job="bailiwick-edge",backend="71",status="refused"}'
        values: '0+10x30'
      - series: 'bailiwick_edge_feed_records_total{instance="edge-1:7481",job="bailiwick-edge",backend="71",status="accepted"}'
        values: '0+1x30'
      - series: 'bailiwick_edge_feed_records_total{instance="edge-1:7481",job="bailiwick-edge",backend="72",status="accepted"}'
        values: '0+1000x30'
    alert_rule_test:
      - alertname: BailiwickFeedRefused
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              backend: '71'
              severity: 'page'
            exp_annotations:
              summary: 'the edges refuse most records of backend 71'
              runbook_url: docs/runbooks.md#alert-BailiwickFeedRefused
  - name: FeedRefused is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_feed_records_total{instance="edge-1:7481",job="bailiwick-edge",backend="71",status="refused"}'
        values: '0+10x30'
      - series: 'bailiwick_edge_feed_records_total{instance="edge-1:7481",job="bailiwick-edge",backend="71",status="accepted"}'
        values: '0+11x30'
    alert_rule_test:
      - alertname: BailiwickFeedRefused
        eval_time: 20m
        exp_alerts: []
  - name: FeedSilent fires
    interval: 15m
    input_series:
      - series: 'bailiwick_edge_feed_records_total{instance="edge-1:7481",job="bailiwick-edge",backend="71",status="accepted"}'
        values: '0+5x104'
      - series: 'bailiwick_edge_feed_records_total{instance="edge-1:7481",job="bailiwick-edge",backend="72",status="accepted"}'
        values: '0+5x140'
    alert_rule_test:
      - alertname: BailiwickFeedSilent
        eval_time: 33h
        exp_alerts:
          - exp_labels:
              backend: '71'
              severity: 'ticket'
            exp_annotations:
              summary: 'backend 71 has sent no record for six hours'
              runbook_url: docs/runbooks.md#alert-BailiwickFeedSilent
  - name: FeedSilent is quiet
    interval: 15m
    input_series:
      - series: 'bailiwick_edge_feed_records_total{instance="edge-1:7481",job="bailiwick-edge",backend="71",status="accepted"}'
        values: '0+5x116 580x24'
      - series: 'bailiwick_edge_feed_records_total{instance="edge-1:7481",job="bailiwick-edge",backend="73",status="accepted"}'
        values: '0+9000x8 72000x130'
    alert_rule_test:
      - alertname: BailiwickFeedSilent
        eval_time: 33h
        exp_alerts: []
  - name: UnusualAccountChanges fires
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_account_changes_total{instance="edge-1:7481",job="bailiwick-edge",kind="backdated-number"}'
        values: '0x10 1200x10'
    alert_rule_test:
      - alertname: BailiwickUnusualAccountChanges
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              kind: 'backdated-number'
              severity: 'page'
            exp_annotations:
              summary: 'backends send far more changes of the kind backdated-number than they did in the last week'
              runbook_url: docs/runbooks.md#alert-BailiwickUnusualAccountChanges
  - name: UnusualAccountChanges is quiet after busier hours, and for a few changes
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_account_changes_total{instance="edge-1:7481",job="bailiwick-edge",kind="number"}'
        values: '0+1000x60 60005+5x70'
      - series: 'bailiwick_edge_account_changes_total{instance="edge-1:7481",job="bailiwick-edge",kind="deletion"}'
        values: '0x100 150x30'
    alert_rule_test:
      - alertname: BailiwickUnusualAccountChanges
        eval_time: 2h
        exp_alerts: []
  - name: OutboxDamaged fires
    interval: 5m
    input_series:
      - series: 'bailiwick_edge_outbox_damage_timestamp_seconds{instance="edge-1:7481",job="bailiwick-edge"}'
        values: '60x30'
    alert_rule_test:
      - alertname: BailiwickOutboxDamaged
        eval_time: 2h
        exp_alerts:
          - exp_labels:
              instance: 'edge-1:7481'
              job: 'bailiwick-edge'
              severity: 'ticket'
            exp_annotations:
              summary: 'edge-1:7481 has skipped a damaged entry of its outbox, so a number or an ending may be missing'
              runbook_url: docs/runbooks.md#alert-BailiwickOutboxDamaged
  - name: OutboxDamaged is quiet
    interval: 5m
    input_series:
      - series: 'bailiwick_edge_outbox_damage_timestamp_seconds{instance="edge-1:7481",job="bailiwick-edge"}'
        values: '-86400x30'
      - series: 'bailiwick_edge_outbox_damage_timestamp_seconds{instance="edge-2:7481",job="bailiwick-edge"}'
        values: '0x30'
    alert_rule_test:
      - alertname: BailiwickOutboxDamaged
        eval_time: 2h
        exp_alerts: []
  - name: RecordsContradicted fires
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_contradictions_total{instance="edge-1:7481",job="bailiwick-edge",jurisdiction="FR"}'
        values: '0 0 1x20'
    alert_rule_test:
      - alertname: BailiwickRecordsContradicted
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              instance: 'edge-1:7481'
              job: 'bailiwick-edge'
              jurisdiction: 'FR'
              severity: 'page'
            exp_annotations:
              summary: 'a vault told edge-1:7481 that it has stored records of FR, but no other voter has them'
              runbook_url: docs/runbooks.md#alert-BailiwickRecordsContradicted
  - name: RecordsContradicted is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_contradictions_total{instance="edge-1:7481",job="bailiwick-edge",jurisdiction="FR"}'
        values: '1x20'
    alert_rule_test:
      - alertname: BailiwickRecordsContradicted
        eval_time: 10m
        exp_alerts: []
  - name: RecordsUnconfirmed fires
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_unconfirmed_seconds{instance="edge-1:7481",job="bailiwick-edge",jurisdiction="FR"}'
        values: '61+60x10'
    alert_rule_test:
      - alertname: BailiwickRecordsUnconfirmed
        eval_time: 6m
        exp_alerts:
          - exp_labels:
              instance: 'edge-1:7481'
              job: 'bailiwick-edge'
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'only one vault has confirmed to edge-1:7481 that records of FR are stored'
              runbook_url: docs/runbooks.md#alert-BailiwickRecordsUnconfirmed
  - name: RecordsUnconfirmed is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_edge_unconfirmed_seconds{instance="edge-1:7481",job="bailiwick-edge",jurisdiction="FR"}'
        values: '1 61 121 1x10'
    alert_rule_test:
      - alertname: BailiwickRecordsUnconfirmed
        eval_time: 6m
        exp_alerts: []
  - name: JurisdictionFrozen fires
    interval: 1m
    input_series:
      - series: 'bailiwick_jurisdiction_frozen{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '1x100'
    alert_rule_test:
      - alertname: BailiwickJurisdictionFrozen
        eval_time: 70m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'FR has been frozen for an hour: no records are accepted or released'
              runbook_url: docs/runbooks.md#alert-BailiwickJurisdictionFrozen
  - name: JurisdictionFrozen is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_jurisdiction_frozen{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '1x30 0x60'
    alert_rule_test:
      - alertname: BailiwickJurisdictionFrozen
        eval_time: 70m
        exp_alerts: []
  - name: ReleasesStuck fires
    interval: 1m
    input_series:
      - series: 'bailiwick_requests_pending{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",state="approved"}'
        values: '1x30'
      - series: 'bailiwick_jurisdiction_frozen{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '0x30'
    alert_rule_test:
      - alertname: BailiwickReleasesStuck
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'an approved request of FR has not been released for 15 minutes'
              runbook_url: docs/runbooks.md#alert-BailiwickReleasesStuck
  - name: ReleasesStuck fires for a request that is above a budget
    interval: 1m
    input_series:
      - series: 'bailiwick_requests_pending{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",state="failed"}'
        values: '1x30'
    alert_rule_test:
      - alertname: BailiwickReleasesStuck
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'an approved request of FR has not been released for 15 minutes'
              runbook_url: docs/runbooks.md#alert-BailiwickReleasesStuck
  - name: ReleasesStuck is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_requests_pending{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",state="approved"}'
        values: '1x30'
      - series: 'bailiwick_jurisdiction_frozen{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '1x30'
    alert_rule_test:
      - alertname: BailiwickReleasesStuck
        eval_time: 20m
        exp_alerts: []
  - name: ReviewsWait fires
    interval: 1m
    input_series:
      - series: 'bailiwick_requests_pending{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",state="in-review"}'
        values: '2x1600'
    alert_rule_test:
      - alertname: BailiwickReviewsWait
        eval_time: 25h
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'requests of FR have been waiting for reviewers for a day'
              runbook_url: docs/runbooks.md#alert-BailiwickReviewsWait
  - name: ReviewsWait is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_requests_pending{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",state="in-review"}'
        values: '2x1400 0 2x200'
    alert_rule_test:
      - alertname: BailiwickReviewsWait
        eval_time: 25h
        exp_alerts: []
  - name: RetentionBehind fires
    interval: 1m
    input_series:
      - series: 'bailiwick_retention_lag_seconds{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '0x90'
      - series: 'bailiwick_retention_lag_seconds{instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '90000x90'
      - series: 'bailiwick_retention_lag_seconds{instance="vault-3:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '90000x90'
    alert_rule_test:
      - alertname: BailiwickRetentionBehind
        eval_time: 80m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              partition: '0'
              severity: 'ticket'
            exp_annotations:
              summary: 'records of FR should have been deleted 1d 1h 0m 0s ago'
              runbook_url: docs/runbooks.md#alert-BailiwickRetentionBehind
  - name: RetentionBehind is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_retention_lag_seconds{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '90000x90'
      - series: 'bailiwick_retention_lag_seconds{instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '90000x40 0x50'
      - series: 'bailiwick_retention_lag_seconds{instance="vault-3:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '90000x40 0x50'
    alert_rule_test:
      - alertname: BailiwickRetentionBehind
        eval_time: 80m
        exp_alerts: []
  - name: UnconfirmedEndings fires
    interval: 1m
    input_series:
      - series: 'bailiwick_unconfirmed_endings{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '0x20'
      - series: 'bailiwick_unconfirmed_endings{instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '12x20'
      - series: 'bailiwick_unconfirmed_endings{instance="vault-3:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '12x20'
    alert_rule_test:
      - alertname: BailiwickUnconfirmedEndings
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              partition: '0'
              severity: 'ticket'
            exp_annotations:
              summary: '12 endings of phone numbers in FR were over the daily budget, and are not confirmed'
              runbook_url: docs/runbooks.md#alert-BailiwickUnconfirmedEndings
  - name: UnconfirmedEndings is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_unconfirmed_endings{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '12x20'
      - series: 'bailiwick_unconfirmed_endings{instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '12x2 0x18'
      - series: 'bailiwick_unconfirmed_endings{instance="vault-3:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '12x2 0x18'
    alert_rule_test:
      - alertname: BailiwickUnconfirmedEndings
        eval_time: 10m
        exp_alerts: []
  - name: BackupDamaged fires
    interval: 5m
    input_series:
      - series: 'bailiwick_backup_damage_timestamp_seconds{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '60x30'
    alert_rule_test:
      - alertname: BailiwickBackupDamaged
        eval_time: 2h
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              severity: 'ticket'
            exp_annotations:
              summary: 'an object of the backup of FR (group 3) was missing or changed'
              runbook_url: docs/runbooks.md#alert-BailiwickBackupDamaged
  - name: BackupDamaged is quiet
    interval: 5m
    input_series:
      - series: 'bailiwick_backup_damage_timestamp_seconds{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '-86400x30'
      - series: 'bailiwick_backup_damage_timestamp_seconds{group="4",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '0x30'
    alert_rule_test:
      - alertname: BailiwickBackupDamaged
        eval_time: 2h
        exp_alerts: []
  - name: RehearsalMissing fires
    interval: 5m
    input_series:
      - series: 'bailiwick_backup_rehearsal_timestamp_seconds{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '-770400x30'
    alert_rule_test:
      - alertname: BailiwickRehearsalMissing
        eval_time: 2h
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              severity: 'ticket'
            exp_annotations:
              summary: 'no rehearsal has restored FR (group 3) for more than eight days'
              runbook_url: docs/runbooks.md#alert-BailiwickRehearsalMissing
  - name: RehearsalMissing fires for a group that never had a rehearsal
    interval: 5m
    input_series:
      - series: 'bailiwick_backup_rehearsal_timestamp_seconds{group="3",instance="vault-4:7461",job="bailiwick-vault",jurisdiction="BR",partition="0"}'
        values: '0x2340'
      - series: 'bailiwick_backup_configured{group="3",instance="vault-4:7461",job="bailiwick-vault",jurisdiction="BR",partition="0"}'
        values: '1x2340'
      - series: 'bailiwick_backup_rehearsal_timestamp_seconds{group="4",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '0x2340'
      - series: 'bailiwick_backup_configured{group="4",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '0x100 1x2240'
    alert_rule_test:
      - alertname: BailiwickRehearsalMissing
        eval_time: 194h
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'BR'
              partition: '0'
              severity: 'ticket'
            exp_annotations:
              summary: 'no rehearsal has restored BR (group 3) for more than eight days'
              runbook_url: docs/runbooks.md#alert-BailiwickRehearsalMissing
  - name: RehearsalMissing is quiet
    interval: 5m
    input_series:
      - series: 'bailiwick_backup_rehearsal_timestamp_seconds{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '-86400x30'
      - series: 'bailiwick_backup_rehearsal_timestamp_seconds{group="4",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '0x30'
    alert_rule_test:
      - alertname: BailiwickRehearsalMissing
        eval_time: 2h
        exp_alerts: []
  - name: BackupBehind fires for a backup that has stopped, and for one that never began
    interval: 1m
    input_series:
      - series: 'bailiwick_backup_configured{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '1x30'
      - series: 'bailiwick_backup_reach_timestamp_seconds{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '0+60x10 600x20'
      - series: 'bailiwick_backup_configured{group="4",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '1x30'
      - series: 'bailiwick_backup_reach_timestamp_seconds{group="4",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '0x30'
    alert_rule_test:
      - alertname: BailiwickBackupBehind
        eval_time: 18m
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              severity: 'page'
            exp_annotations:
              summary: 'the backup of FR (group 3) is missing, or more than five minutes behind'
              runbook_url: docs/runbooks.md#alert-BailiwickBackupBehind
          - exp_labels:
              group: '4'
              jurisdiction: 'DE'
              partition: '0'
              severity: 'page'
            exp_annotations:
              summary: 'the backup of DE (group 4) is missing, or more than five minutes behind'
              runbook_url: docs/runbooks.md#alert-BailiwickBackupBehind
  - name: BackupBehind is quiet for a current backup, which also replaces snapshots, and where none is configured
    interval: 1m
    input_series:
      - series: 'bailiwick_backup_configured{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '1x70'
      - series: 'bailiwick_backup_reach_timestamp_seconds{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '0+60x70'
      - series: 'bailiwick_backup_reach_timestamp_seconds{group="3",instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '0x70'
      - series: 'bailiwick_snapshot_last_success_timestamp_seconds{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '0x70'
      - series: 'bailiwick_backup_configured{group="4",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '0x70'
      - series: 'bailiwick_backup_reach_timestamp_seconds{group="4",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '0x70'
      - series: 'bailiwick_snapshot_last_success_timestamp_seconds{group="4",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '0x70'
    alert_rule_test:
      - alertname: BailiwickBackupBehind
        eval_time: 65m
        exp_alerts: []
      - alertname: BailiwickSnapshotsMissing
        eval_time: 65m
        exp_alerts:
          - exp_labels:
              group: '4'
              jurisdiction: 'DE'
              partition: '0'
              severity: 'ticket'
            exp_annotations:
              summary: 'no snapshot of DE (group 4) has been written and verified yet'
              runbook_url: docs/runbooks.md#alert-BailiwickSnapshotsMissing
  - name: SnapshotsMissing fires
    interval: 1m
    input_series:
      - series: 'bailiwick_snapshot_last_success_timestamp_seconds{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '-172800x150'
      - series: 'bailiwick_snapshot_last_success_timestamp_seconds{group="3",instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '-172800x150'
    alert_rule_test:
      - alertname: BailiwickSnapshotsMissing
        eval_time: 2h
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              severity: 'ticket'
            exp_annotations:
              summary: 'no snapshot of FR (group 3) has been written and verified for 2d 2h 0m 0s'
              runbook_url: docs/runbooks.md#alert-BailiwickSnapshotsMissing
  - name: SnapshotsMissing fires for a group of which no vault has a snapshot
    interval: 1m
    input_series:
      - series: 'bailiwick_snapshot_last_success_timestamp_seconds{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '0x70'
      - series: 'bailiwick_snapshot_last_success_timestamp_seconds{group="3",instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '0x70'
      - series: 'bailiwick_snapshot_last_success_timestamp_seconds{group="4",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '0x70'
      - series: 'bailiwick_snapshot_last_success_timestamp_seconds{group="4",instance="vault-2:7461",job="bailiwick-vault",jurisdiction="DE",partition="0"}'
        values: '0 60x70'
    alert_rule_test:
      - alertname: BailiwickSnapshotsMissing
        eval_time: 65m
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              severity: 'ticket'
            exp_annotations:
              summary: 'no snapshot of FR (group 3) has been written and verified yet'
              runbook_url: docs/runbooks.md#alert-BailiwickSnapshotsMissing
  - name: SnapshotsMissing is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_snapshot_last_success_timestamp_seconds{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '-172800x150'
      - series: 'bailiwick_snapshot_last_success_timestamp_seconds{group="3",instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '-172800x10 -3600x140'
    alert_rule_test:
      - alertname: BailiwickSnapshotsMissing
        eval_time: 2h
        exp_alerts: []
  - name: SnapshotsFail fires
    interval: 1m
    input_series:
      - series: 'bailiwick_snapshot_failures_total{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '0x10 1x60'
    alert_rule_test:
      - alertname: BailiwickSnapshotsFail
        eval_time: 40m
        exp_alerts:
          - exp_labels:
              group: '3'
              jurisdiction: 'FR'
              partition: '0'
              severity: 'ticket'
            exp_annotations:
              summary: 'scheduled snapshots of FR (group 3) fail'
              runbook_url: docs/runbooks.md#alert-BailiwickSnapshotsFail
  - name: SnapshotsFail is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_snapshot_failures_total{group="3",instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",partition="0"}'
        values: '4x70'
    alert_rule_test:
      - alertname: BailiwickSnapshotsFail
        eval_time: 40m
        exp_alerts: []
  - name: CertificateUnsigned fires
    interval: 1m
    input_series:
      - series: 'bailiwick_key_certificates_unsigned{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '1x1700'
    alert_rule_test:
      - alertname: BailiwickCertificateUnsigned
        eval_time: 27h
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'a key certificate of FR has been waiting for members for a day'
              runbook_url: docs/runbooks.md#alert-BailiwickCertificateUnsigned
  - name: CertificateUnsigned is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_key_certificates_unsigned{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '1x1400 0 1x300'
    alert_rule_test:
      - alertname: BailiwickCertificateUnsigned
        eval_time: 27h
        exp_alerts: []
  - name: KeysOverdue fires
    interval: 1m
    input_series:
      - series: 'bailiwick_erasure_lag_seconds{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '0x90'
      - series: 'bailiwick_erasure_lag_seconds{instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '90000x90'
      - series: 'bailiwick_erasure_lag_seconds{instance="vault-3:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '90000x90'
    alert_rule_test:
      - alertname: BailiwickKeysOverdue
        eval_time: 80m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'private keys of FR should have been destroyed 1d 1h 0m 0s ago'
              runbook_url: docs/runbooks.md#alert-BailiwickKeysOverdue
  - name: KeysOverdue is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_erasure_lag_seconds{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '90000x90'
      - series: 'bailiwick_erasure_lag_seconds{instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '90000x40 0x50'
      - series: 'bailiwick_erasure_lag_seconds{instance="vault-3:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '90000x40 0x50'
    alert_rule_test:
      - alertname: BailiwickKeysOverdue
        eval_time: 80m
        exp_alerts: []
  - name: HoldsExpire fires
    interval: 1m
    input_series:
      - series: 'bailiwick_holds_expiring{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '0x90'
      - series: 'bailiwick_holds_expiring{instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '2x90'
      - series: 'bailiwick_holds_expiring{instance="vault-3:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '2x90'
    alert_rule_test:
      - alertname: BailiwickHoldsExpire
        eval_time: 80m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: '2 holds of FR end within a week; records that only they preserve are then deleted'
              runbook_url: docs/runbooks.md#alert-BailiwickHoldsExpire
  - name: HoldsExpire is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_holds_expiring{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '0x90'
      - series: 'bailiwick_holds_expiring{instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '2x40 0x50'
      - series: 'bailiwick_holds_expiring{instance="vault-3:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '2x40 0x50'
    alert_rule_test:
      - alertname: BailiwickHoldsExpire
        eval_time: 80m
        exp_alerts: []
  - name: CapsulesThin fires
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_capsules_thin_total{instance="workflow-1:7461",job="bailiwick-approver"}'
        values: '0x10 1x50'
    alert_rule_test:
      - alertname: BailiwickCapsulesThin
        eval_time: 30m
        exp_alerts:
          - exp_labels:
              instance: 'workflow-1:7461'
              job: 'bailiwick-approver'
              severity: 'ticket'
            exp_annotations:
              summary: 'only just enough members can still open some held records: workflow-1:7461 has destroyed the keys of their period'
              runbook_url: docs/runbooks.md#alert-BailiwickCapsulesThin
  - name: CapsulesThin is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_capsules_thin_total{instance="workflow-1:7461",job="bailiwick-approver"}'
        values: '0x60'
    alert_rule_test:
      - alertname: BailiwickCapsulesThin
        eval_time: 30m
        exp_alerts: []
  - name: CosignatureMissing fires
    interval: 1m
    input_series:
      - series: 'bailiwick_monitor_missing_cosignatures{instance="watch:9100",log="example.org/FR"}'
        values: '1x1600'
    alert_rule_test:
      - alertname: BailiwickCosignatureMissing
        eval_time: 1550m
        exp_alerts:
          - exp_labels:
              log: 'example.org/FR'
              severity: 'ticket'
            exp_annotations:
              summary: '1 witnesses of example.org/FR have not cosigned the published log for a day'
              runbook_url: docs/runbooks.md#alert-BailiwickCosignatureMissing
  - name: CosignatureMissing is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_monitor_missing_cosignatures{instance="watch:9100",log="example.org/FR"}'
        values: '1x1000 0x10 1x600'
    alert_rule_test:
      - alertname: BailiwickCosignatureMissing
        eval_time: 1550m
        exp_alerts: []
  - name: LogNotPublished fires
    interval: 1m
    input_series:
      - series: 'bailiwick_public_checkpoint_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '0x300'
    alert_rule_test:
      - alertname: BailiwickLogNotPublished
        eval_time: 4h
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'nothing new of the log of FR has been published for 4h 0m 0s'
              runbook_url: docs/runbooks.md#alert-BailiwickLogNotPublished
  - name: LogNotPublished is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_public_checkpoint_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '0x60 3600x60 7200x60 10800x120'
    alert_rule_test:
      - alertname: BailiwickLogNotPublished
        eval_time: 4h
        exp_alerts: []
  - name: KeysLost names the approver, or else the committee
    interval: 1m
    input_series:
      - series: 'bailiwick_member_state{instance="a",jurisdiction="FR",role="legal-review",member="legal-1",state="lacks-keys"}'
        values: '1x10'
      - series: 'bailiwick_key_margin{instance="a",jurisdiction="FR",role="legal-review",bound="most"}'
        values: '-1x10'
      - series: 'bailiwick_key_margin{instance="a",jurisdiction="FR",role="workflow",bound="most"}'
        values: '-1x10'
    alert_rule_test:
      - alertname: BailiwickKeysLost
        eval_time: 5m
        exp_alerts:
          - exp_labels: {jurisdiction: FR, role: legal-review, member: legal-1, severity: page}
            exp_annotations:
              summary: 'the disk of legal-1 lacks keys of stored records of FR'
              runbook_url: docs/runbooks.md#alert-BailiwickKeysLost
          - exp_labels: {jurisdiction: FR, role: workflow, severity: page}
            exp_annotations:
              summary: 'too many workflow approvers lack keys of stored records of FR'
              runbook_url: docs/runbooks.md#alert-BailiwickKeysLost
  - name: KeysLost is quiet for approvers that are unknown or await their keys
    interval: 1m
    input_series:
      - series: 'bailiwick_member_state{instance="a",jurisdiction="FR",role="legal-review",member="legal-1",state="unknown"}'
        values: '1x10'
      - series: 'bailiwick_member_state{instance="a",jurisdiction="FR",role="legal-review",member="legal-2",state="awaits-keys"}'
        values: '1x10'
      - series: 'bailiwick_key_margin{instance="a",jurisdiction="FR",role="legal-review",bound="least"}'
        values: '-1x10'
      - series: 'bailiwick_key_margin{instance="a",jurisdiction="FR",role="legal-review",bound="most"}'
        values: '0x10'
    alert_rule_test:
      - alertname: BailiwickKeysLost
        eval_time: 5m
        exp_alerts: []
  - name: CommitteeShort fires
    interval: 1m
    input_series:
      - series: 'bailiwick_attending_approvers{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",role="workflow"}'
        values: '1x20'
      - series: 'bailiwick_committee_threshold{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",role="workflow"}'
        values: '2x20'
    alert_rule_test:
      - alertname: BailiwickCommitteeShort
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              role: 'workflow'
              severity: 'page'
            exp_annotations:
              summary: 'too few workflow approvers of FR are connected: no records can be stored or released'
              runbook_url: docs/runbooks.md#alert-BailiwickCommitteeShort
  - name: CommitteeShort lasts when the leader restarts, and so loses the series of the committee
    interval: 1m
    input_series:
      - series: 'bailiwick_committee_threshold{instance="a",jurisdiction="FR",role="legal-review"}'
        values: '2x30'
      - series: 'bailiwick_group_leading{instance="a",jurisdiction="FR",partition="0"}'
        values: '1x30'
      - series: 'bailiwick_attending_approvers{instance="a",jurisdiction="FR",role="legal-review"}'
        values: '0x10 stale'
      - series: 'bailiwick_jurisdiction_answers_orders{instance="a",jurisdiction="FR"}'
        values: '0x30'
    alert_rule_test:
      - alertname: BailiwickCommitteeShort
        eval_time: 12m
        exp_alerts:
          - exp_labels: {jurisdiction: FR, role: legal-review, severity: page}
            exp_annotations:
              summary: 'too few legal-review approvers of FR are connected: no records can be stored or released'
              runbook_url: docs/runbooks.md#alert-BailiwickCommitteeShort
  - name: CommitteeShort fires when connected approvers cannot answer, unless the jurisdiction is frozen
    interval: 1m
    input_series:
      - series: 'bailiwick_committee_threshold{instance="a",jurisdiction="FR",role="legal-review"}'
        values: '2x30'
      - series: 'bailiwick_attending_approvers{instance="a",jurisdiction="FR",role="legal-review"}'
        values: '3x30'
      - series: 'bailiwick_jurisdiction_answers_orders{instance="a",jurisdiction="FR"}'
        values: '0x30'
      - series: 'bailiwick_jurisdiction_answers_orders{instance="a",jurisdiction="DE"}'
        values: '0x30'
      - series: 'bailiwick_jurisdiction_frozen{instance="a",jurisdiction="DE"}'
        values: '1x30'
    alert_rule_test:
      - alertname: BailiwickCommitteeShort
        eval_time: 10m
        exp_alerts:
          - exp_labels: {jurisdiction: FR, severity: page}
            exp_annotations:
              summary: 'FR cannot answer orders; bailiwick status says why'
              runbook_url: docs/runbooks.md#alert-BailiwickCommitteeShort
  - name: CommitteeShort is quiet if only followers are scraped
    interval: 1m
    input_series:
      - series: 'bailiwick_committee_threshold{instance="a",jurisdiction="FR",role="legal-review"}'
        values: '2x30'
      - series: 'bailiwick_group_leading{instance="a",jurisdiction="FR",partition="0"}'
        values: '0x30'
    alert_rule_test:
      - alertname: BailiwickCommitteeShort
        eval_time: 10m
        exp_alerts: []
  - name: CommitteeShort is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_attending_approvers{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",role="workflow"}'
        values: '3x20'
      - series: 'bailiwick_committee_threshold{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",role="workflow"}'
        values: '2x20'
    alert_rule_test:
      - alertname: BailiwickCommitteeShort
        eval_time: 10m
        exp_alerts: []
  - name: CommitteeWithoutSpare fires
    interval: 1m
    input_series:
      - series: 'bailiwick_attending_approvers{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",role="workflow"}'
        values: '2x60'
      - series: 'bailiwick_committee_threshold{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",role="workflow"}'
        values: '2x60'
    alert_rule_test:
      - alertname: BailiwickCommitteeWithoutSpare
        eval_time: 40m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              role: 'workflow'
              severity: 'ticket'
            exp_annotations:
              summary: 'if one more workflow approver of FR fails, some or all records cannot be released'
              runbook_url: docs/runbooks.md#alert-BailiwickCommitteeWithoutSpare
  - name: CommitteeWithoutSpare fires at a margin of 0, but not for unknown approvers
    interval: 1m
    input_series:
      - series: 'bailiwick_key_margin{instance="a",jurisdiction="FR",role="legal-review",bound="most"}'
        values: '0x60'
      - series: 'bailiwick_key_margin{instance="a",jurisdiction="FR",role="workflow",bound="least"}'
        values: '0x60'
      - series: 'bailiwick_key_margin{instance="a",jurisdiction="FR",role="workflow",bound="most"}'
        values: '1x60'
    alert_rule_test:
      - alertname: BailiwickCommitteeWithoutSpare
        eval_time: 40m
        exp_alerts:
          - exp_labels: {jurisdiction: FR, role: legal-review, severity: ticket}
            exp_annotations:
              summary: 'if one more legal-review approver of FR fails, some or all records cannot be released'
              runbook_url: docs/runbooks.md#alert-BailiwickCommitteeWithoutSpare
  - name: CommitteeWithoutSpare is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_attending_approvers{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",role="workflow"}'
        values: '3x60'
      - series: 'bailiwick_committee_threshold{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR",role="workflow"}'
        values: '2x60'
    alert_rule_test:
      - alertname: BailiwickCommitteeWithoutSpare
        eval_time: 40m
        exp_alerts: []
  - name: ReleasesStuck fires for a successor without the older keys
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_releases_unsupplied{instance="workflow-1:7471",job="bailiwick-approver",jurisdiction="FR"}'
        values: '2x80'
    alert_rule_test:
      - alertname: BailiwickReleasesStuck
        eval_time: 70m
        exp_alerts:
          - exp_labels:
              instance: 'workflow-1:7471'
              job: 'bailiwick-approver'
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'an approved request of FR has not been released for 15 minutes by workflow-1:7471, which lacks older keys'
              runbook_url: docs/runbooks.md#alert-BailiwickReleasesStuck
  - name: ReleasesStuck ends when the successor has them
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_releases_unsupplied{instance="workflow-1:7471",job="bailiwick-approver",jurisdiction="FR"}'
        values: '2x40 0x40'
    alert_rule_test:
      - alertname: BailiwickReleasesStuck
        eval_time: 70m
        exp_alerts: []
  - name: ThresholdLowered fires
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_effective_threshold{instance="workflow-1:7471",job="bailiwick-approver",jurisdiction="FR",role="legal-review"}'
        values: '2x20'
      - series: 'bailiwick_approver_effective_threshold{instance="legal-1:7471",job="bailiwick-approver",jurisdiction="FR",role="legal-review"}'
        values: '1x20'
    alert_rule_test:
      - alertname: BailiwickThresholdLowered
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              role: 'legal-review'
              severity: 'page'
            exp_annotations:
              summary: 'the keys of only 1 more legal-review members open that committee''s part of old records of FR'
              runbook_url: docs/runbooks.md#alert-BailiwickThresholdLowered
  - name: ThresholdLowered is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_effective_threshold{instance="workflow-1:7471",job="bailiwick-approver",jurisdiction="FR",role="legal-review"}'
        values: '2x20'
    alert_rule_test:
      - alertname: BailiwickThresholdLowered
        eval_time: 10m
        exp_alerts: []
  - name: LogFork fires
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_checkpoints_refused_total{instance="workflow-1:7471",job="bailiwick-approver"}'
        values: '0 0 1x20'
    alert_rule_test:
      - alertname: BailiwickLogFork
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              instance: 'workflow-1:7471'
              job: 'bailiwick-approver'
              severity: 'page'
            exp_annotations:
              summary: 'workflow-1:7471 was shown a log that contradicts what it knows'
              runbook_url: docs/runbooks.md#alert-BailiwickLogFork
  - name: LogFork fires at a vault
    interval: 1m
    input_series:
      - series: 'bailiwick_public_log_forked{instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '0 0 1x20'
    alert_rule_test:
      - alertname: BailiwickLogFork
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              instance: 'vault-2:7461'
              job: 'bailiwick-vault'
              jurisdiction: 'FR'
              severity: 'page'
            exp_annotations:
              summary: 'vault-2:7461 was shown a log that contradicts what it knows'
              runbook_url: docs/runbooks.md#alert-BailiwickLogFork
  - name: LogFork is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_checkpoints_refused_total{instance="workflow-1:7471",job="bailiwick-approver"}'
        values: '1x20'
      - series: 'bailiwick_public_log_forked{instance="vault-2:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '0x20'
    alert_rule_test:
      - alertname: BailiwickLogFork
        eval_time: 10m
        exp_alerts: []
  - name: VotersDisagree fires
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_voters_contradicted_total{instance="workflow-1:7471",job="bailiwick-approver"}'
        values: '0 0 1x20'
    alert_rule_test:
      - alertname: BailiwickVotersDisagree
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              instance: 'workflow-1:7471'
              job: 'bailiwick-approver'
              severity: 'page'
            exp_annotations:
              summary: 'workflow-1:7471 was told different things by the vaults of one log'
              runbook_url: docs/runbooks.md#alert-BailiwickVotersDisagree
  - name: VotersDisagree is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_voters_contradicted_total{instance="workflow-1:7471",job="bailiwick-approver"}'
        values: '1x20'
    alert_rule_test:
      - alertname: BailiwickVotersDisagree
        eval_time: 10m
        exp_alerts: []
  - name: PartsDoNotOpen fires
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_sessions_complained_total{instance="workflow-1:7471",job="bailiwick-approver"}'
        values: '0 0 1x20'
    alert_rule_test:
      - alertname: BailiwickPartsDoNotOpen
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              instance: 'workflow-1:7471'
              job: 'bailiwick-approver'
              severity: 'ticket'
            exp_annotations:
              summary: 'workflow-1:7471 cannot open its part of an edge''s session'
              runbook_url: docs/runbooks.md#alert-BailiwickPartsDoNotOpen
  - name: PartsDoNotOpen is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_approver_sessions_complained_total{instance="workflow-1:7471",job="bailiwick-approver"}'
        values: '4x20'
    alert_rule_test:
      - alertname: BailiwickPartsDoNotOpen
        eval_time: 10m
        exp_alerts: []
  - name: PlacementViolation fires
    interval: 1m
    input_series:
      - series: 'bailiwick_placement_violations{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '2x10'
    alert_rule_test:
      - alertname: BailiwickPlacementViolation
        eval_time: 1m
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'page'
            exp_annotations:
              summary: 'vault-1:7461 holds 2 groups that are not allowed in its region'
              runbook_url: docs/runbooks.md#alert-BailiwickPlacementViolation
  - name: PlacementViolation is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_placement_violations{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '0x10'
    alert_rule_test:
      - alertname: BailiwickPlacementViolation
        eval_time: 1m
        exp_alerts: []
  - name: TlsCertificateExpires fires
    interval: 1m
    input_series:
      - series: 'bailiwick_tls_certificate_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '2512800x200'
    alert_rule_test:
      - alertname: BailiwickTlsCertificateExpires
        eval_time: 2h
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'ticket'
            exp_annotations:
              summary: 'the TLS certificate of vault-1:7461 expires in 29 days'
              runbook_url: docs/runbooks.md#alert-BailiwickTlsCertificateExpires
  - name: TlsCertificateExpires is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_tls_certificate_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '2685600x200'
    alert_rule_test:
      - alertname: BailiwickTlsCertificateExpires
        eval_time: 2h
        exp_alerts: []
  - name: TlsCertificateEnds fires
    interval: 1m
    input_series:
      - series: 'bailiwick_tls_certificate_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '46800x200'
    alert_rule_test:
      - alertname: BailiwickTlsCertificateEnds
        eval_time: 1h
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'page'
            exp_annotations:
              summary: 'the TLS certificate of vault-1:7461 expires within a day; after that, no peer accepts it'
              runbook_url: docs/runbooks.md#alert-BailiwickTlsCertificateEnds
  - name: TlsCertificateEnds is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_tls_certificate_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '439200x200'
    alert_rule_test:
      - alertname: BailiwickTlsCertificateEnds
        eval_time: 1h
        exp_alerts: []
  - name: RevocationsExpire fires
    interval: 1m
    input_series:
      - series: 'bailiwick_tls_revocations_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '439200x200'
    alert_rule_test:
      - alertname: BailiwickRevocationsExpire
        eval_time: 2h
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'ticket'
            exp_annotations:
              summary: 'a revocation list of vault-1:7461 expires in 5 days'
              runbook_url: docs/runbooks.md#alert-BailiwickRevocationsExpire
  - name: RevocationsExpire is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_tls_revocations_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '8640000x200'
    alert_rule_test:
      - alertname: BailiwickRevocationsExpire
        eval_time: 2h
        exp_alerts: []
  - name: RevocationsEnd fires
    interval: 1m
    input_series:
      - series: 'bailiwick_tls_revocations_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '46800x200'
    alert_rule_test:
      - alertname: BailiwickRevocationsEnd
        eval_time: 1h
        exp_alerts:
          - exp_labels:
              instance: 'vault-1:7461'
              job: 'bailiwick-vault'
              severity: 'page'
            exp_annotations:
              summary: 'a revocation list of vault-1:7461 expires within a day; after that, it accepts no peer of that authority'
              runbook_url: docs/runbooks.md#alert-BailiwickRevocationsEnd
  - name: RevocationsEnd is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_tls_revocations_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault"}'
        values: '439200x200'
    alert_rule_test:
      - alertname: BailiwickRevocationsEnd
        eval_time: 1h
        exp_alerts: []
  - name: KeyPeriodsShort fires
    interval: 1m
    input_series:
      - series: 'bailiwick_key_certificate_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '266400x200'
    alert_rule_test:
      - alertname: BailiwickKeyPeriodsShort
        eval_time: 2h
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'keys of FR are certified for 3 more days'
              runbook_url: docs/runbooks.md#alert-BailiwickKeyPeriodsShort
  - name: KeyPeriodsShort is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_key_certificate_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '612000x200'
    alert_rule_test:
      - alertname: BailiwickKeyPeriodsShort
        eval_time: 2h
        exp_alerts: []
  - name: KeyPeriodsEnd fires
    interval: 1m
    input_series:
      - series: 'bailiwick_key_certificate_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '7200x200'
    alert_rule_test:
      - alertname: BailiwickKeyPeriodsEnd
        eval_time: 1h
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'page'
            exp_annotations:
              summary: 'keys of FR end within half a day; after that, no records are accepted'
              runbook_url: docs/runbooks.md#alert-BailiwickKeyPeriodsEnd
  - name: KeyPeriodsEnd is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_key_certificate_expiry_timestamp_seconds{instance="vault-1:7461",job="bailiwick-vault",jurisdiction="FR"}'
        values: '864000x200'
    alert_rule_test:
      - alertname: BailiwickKeyPeriodsEnd
        eval_time: 1h
        exp_alerts: []
  - name: VoterNotFollowed fires
    interval: 1m
    input_series:
      - series: 'bailiwick_unfollowed_voters{jurisdiction="FR",instance="vault-1:7461"}'
        values: '1x30'
    alert_rule_test:
      - alertname: BailiwickVoterNotFollowed
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              jurisdiction: 'FR'
              severity: 'ticket'
            exp_annotations:
              summary: '1 voters of FR may not lead: approvers do not know their note keys'
              runbook_url: docs/runbooks.md#alert-BailiwickVoterNotFollowed
  - name: VoterNotFollowed is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_unfollowed_voters{jurisdiction="FR",instance="vault-1:7461"}'
        values: '1x10 0x20'
    alert_rule_test:
      - alertname: BailiwickVoterNotFollowed
        eval_time: 20m
        exp_alerts: []
  - name: PublishedLogWrong fires
    interval: 1m
    input_series:
      - series: 'bailiwick_monitor_state{instance="watch:9100",log="example.org/FR",state="ok"}'
        values: '1x10 0x20'
      - series: 'bailiwick_monitor_state{instance="watch:9100",log="example.org/FR",state="forked"}'
        values: '0x10 1x20'
    alert_rule_test:
      - alertname: BailiwickPublishedLogWrong
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              log: 'example.org/FR'
              state: 'forked'
              severity: 'page'
            exp_annotations:
              summary: 'example.org/FR, as published, is forked'
              runbook_url: docs/runbooks.md#alert-BailiwickPublishedLogWrong
  - name: PublishedLogWrong is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_monitor_state{instance="watch:9100",log="example.org/FR",state="ok"}'
        values: '1x30'
      - series: 'bailiwick_monitor_state{instance="watch:9100",log="example.org/FR",state="forked"}'
        values: '0x30'
    alert_rule_test:
      - alertname: BailiwickPublishedLogWrong
        eval_time: 15m
        exp_alerts: []
  - name: PublishedLogUnwatched fires
    interval: 1m
    input_series:
      - series: 'bailiwick_monitor_look_timestamp_seconds{instance="watch:9100",log="example.org/FR"}'
        values: '0x300'
    alert_rule_test:
      - alertname: BailiwickPublishedLogUnwatched
        eval_time: 4h
        exp_alerts:
          - exp_labels:
              log: 'example.org/FR'
              severity: 'ticket'
            exp_annotations:
              summary: 'nobody has checked example.org/FR from outside for hours'
              runbook_url: docs/runbooks.md#alert-BailiwickPublishedLogUnwatched
  - name: PublishedLogUnwatched is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_monitor_look_timestamp_seconds{instance="watch:9100",log="example.org/FR"}'
        values: '0+60x300'
      - series: 'bailiwick_monitor_state{instance="watch:9100",log="example.org/FR",state="unreachable"}'
        values: '0x300'
    alert_rule_test:
      - alertname: BailiwickPublishedLogUnwatched
        eval_time: 4h
        exp_alerts: []
  - name: DrillFailed fires
    interval: 1m
    input_series:
      - series: 'bailiwick_drill_ok{instance="drill-1:9100",jurisdiction="DE"}'
        values: '1x10 0x20'
    alert_rule_test:
      - alertname: BailiwickDrillFailed
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              instance: 'drill-1:9100'
              jurisdiction: 'DE'
              severity: 'ticket'
            exp_annotations:
              summary: 'the last drill in DE failed between order and receipt'
              runbook_url: docs/runbooks.md#alert-BailiwickDrillFailed
  - name: DrillFailed is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_drill_ok{instance="drill-1:9100",jurisdiction="DE"}'
        values: '0x10 1x20'
    alert_rule_test:
      - alertname: BailiwickDrillFailed
        eval_time: 15m
        exp_alerts: []
  - name: DrillMissing fires
    interval: 1m
    input_series:
      - series: 'bailiwick_drill_last_success_timestamp_seconds{instance="drill-1:9100",jurisdiction="DE"}'
        values: '-770400x150'
    alert_rule_test:
      - alertname: BailiwickDrillMissing
        eval_time: 2h
        exp_alerts:
          - exp_labels:
              instance: 'drill-1:9100'
              jurisdiction: 'DE'
              severity: 'ticket'
            exp_annotations:
              summary: 'no drill in DE has succeeded for 9d 0h 0m 0s'
              runbook_url: docs/runbooks.md#alert-BailiwickDrillMissing
  - name: DrillMissing is quiet
    interval: 1m
    input_series:
      - series: 'bailiwick_drill_last_success_timestamp_seconds{instance="drill-1:9100",jurisdiction="DE"}'
        values: '-86400x150'
    alert_rule_test:
      - alertname: BailiwickDrillMissing
        eval_time: 2h
        exp_alerts: []
