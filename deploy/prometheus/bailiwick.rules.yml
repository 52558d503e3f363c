# Alerts for Bailiwick. `severity: page` wakes somebody, `severity: ticket` waits for the morning.
# Put the address of your copy of this repository before runbook_url. Tested by bailiwick.test.yml.
groups:
  - name: bailiwick-recorded
    rules:
      - record: bailiwick:tls_certificate_days_left
        expr: (bailiwick_tls_certificate_expiry_timestamp_seconds - time()) / 86400
      - record: bailiwick:tls_revocations_days_left
        expr: (bailiwick_tls_revocations_expiry_timestamp_seconds - time()) / 86400
      - record: bailiwick:key_certificate_days_left
        expr: (max by (jurisdiction) (bailiwick_key_certificate_expiry_timestamp_seconds) - time()) / 86400
      - record: bailiwick:records_not_taken:ratio_rate5m
        expr: sum(rate(bailiwick_edge_records_total{status="unknown"}[5m])) / sum(rate(bailiwick_edge_records_total[5m]))
      - record: bailiwick:records_not_taken:ratio_rate30m
        expr: sum(rate(bailiwick_edge_records_total{status="unknown"}[30m])) / sum(rate(bailiwick_edge_records_total[30m]))
      - record: bailiwick:records_not_taken:ratio_rate1h
        expr: sum(rate(bailiwick_edge_records_total{status="unknown"}[1h])) / sum(rate(bailiwick_edge_records_total[1h]))
      - record: bailiwick:records_not_taken:ratio_rate6h
        expr: sum(rate(bailiwick_edge_records_total{status="unknown"}[6h])) / sum(rate(bailiwick_edge_records_total[6h]))
      - record: bailiwick:wal_fsync_seconds:p99_5m
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(bailiwick_wal_fsync_seconds_bucket[5m])))
      - record: bailiwick:wal_fsync_seconds:p99_1h
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(bailiwick_wal_fsync_seconds_bucket[1h])))
      - record: bailiwick:group_commit_seconds:p99_5m
        expr: histogram_quantile(0.99, sum by (jurisdiction, le) (rate(bailiwick_group_commit_seconds_bucket[5m])))
      - record: bailiwick:group_commit_seconds:p99_1h
        expr: histogram_quantile(0.99, sum by (jurisdiction, le) (rate(bailiwick_group_commit_seconds_bucket[1h])))

  # These conditions block users immediately. The alerts wait just long enough for an election to finish.
  - name: bailiwick-leaders
    interval: 5s
    rules:
      - alert: BailiwickGroupWithoutLeader
        expr: max by (group, jurisdiction, partition) (bailiwick_group_has_leader) == 0
        for: 5s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.jurisdiction }}/{{ $labels.partition }} has no leader with a majority of its voters: it can neither write nor read"
          runbook_url: docs/runbooks.md#alert-BailiwickGroupWithoutLeader
      - alert: BailiwickEdgeWithoutLeader
        expr: bailiwick_edge_has_leader == 0
        for: 5s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot store records of {{ $labels.jurisdiction }}: no leader answers"
          runbook_url: docs/runbooks.md#alert-BailiwickEdgeWithoutLeader

  - name: bailiwick-cluster
    rules:
      - alert: BailiwickServiceDown
        expr: up{job=~"bailiwick.*"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }} at {{ $labels.instance }} does not answer when its metrics are read"
          runbook_url: docs/runbooks.md#alert-BailiwickServiceDown
      - alert: BailiwickHealthUnknown
        # There is no target at all, a job has lost its last target, or a jurisdiction's health is not exported.
        # A job or a jurisdiction that has vanished is forgotten after an hour.
        expr: absent(up{job=~"bailiwick.*"}) or (count by (job) (max_over_time(up{job=~"bailiwick.*"}[1h])) unless count by (job) (up)) or (count by (jurisdiction) (bailiwick_jurisdiction_frozen or max_over_time(bailiwick_jurisdiction_stores_records[1h])) unless count by (jurisdiction) (bailiwick_jurisdiction_stores_records))
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ if $labels.jurisdiction }}no leader reports the health of {{ $labels.jurisdiction }}{{ else }}Prometheus has no target of {{ or $labels.job `Bailiwick` }}{{ end }}, so other alerts cannot fire"
          runbook_url: docs/runbooks.md#alert-BailiwickHealthUnknown
      - alert: BailiwickDegraded
        # The services' own series also cover witnesses, and a vault's readiness.
        expr: max by (jurisdiction, role, member, state) (bailiwick_member_state{state=~"down|not-ready|wrong-clock|degraded"}) or label_replace(bailiwick_ready == 0, "state", "not-ready", "", "") or label_replace(bailiwick_degraded == 1, "state", "degraded", "", "")
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ or $labels.member $labels.instance }} needs an operator: its state is {{ $labels.state }}"
          runbook_url: docs/runbooks.md#alert-BailiwickDegraded
      - alert: BailiwickReplicaDiffers
        expr: bailiwick_group_differs == 1
        labels: {severity: page}
        annotations:
          summary: "the replica of {{ $labels.jurisdiction }}/{{ $labels.partition }} on {{ $labels.instance }} differs from others, and has stopped serving"
          runbook_url: docs/runbooks.md#alert-BailiwickReplicaDiffers
      - alert: BailiwickReplicaFaulty
        expr: bailiwick_group_faulty == 1 or bailiwick_group_running == 0
        labels: {severity: page}
        annotations:
          summary: "the replica of {{ $labels.jurisdiction }}/{{ $labels.partition }} on {{ $labels.instance }} is damaged, stopped, stuck or waiting for its disk"
          runbook_url: docs/runbooks.md#alert-BailiwickReplicaFaulty
      - alert: BailiwickDiskDamage
        expr: bailiwick_disk_damage_timestamp_seconds > 0 and time() - bailiwick_disk_damage_timestamp_seconds < 3600
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged file on its disk"
          runbook_url: docs/runbooks.md#alert-BailiwickDiskDamage
      - alert: BailiwickFollowerLags
        expr: max by (group, jurisdiction, partition, member) (bailiwick_group_lag_entries) > 1000
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "node {{ $labels.member }} is {{ $value }} entries behind in {{ $labels.jurisdiction }}/{{ $labels.partition }}"
          runbook_url: docs/runbooks.md#alert-BailiwickFollowerLags
      - alert: BailiwickLogTimeAhead
        expr: bailiwick_group_log_time_ahead_seconds > 30
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "the log of {{ $labels.jurisdiction }}/{{ $labels.partition }} is {{ $value | humanizeDuration }} ahead of the clock of {{ $labels.instance }}"
          runbook_url: docs/runbooks.md#alert-BailiwickLogTimeAhead
      - alert: BailiwickLastContactSlow
        expr: avg_over_time(bailiwick_group_last_contact_seconds[5m]) > 0.5 and avg_over_time(bailiwick_group_last_contact_seconds[30m]) > 0.3
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} hears from the members of {{ $labels.jurisdiction }}/{{ $labels.partition }} late: there may soon be an election"
          runbook_url: docs/runbooks.md#alert-BailiwickLastContactSlow
      - alert: BailiwickCommitSlow
        expr: bailiwick:group_commit_seconds:p99_5m > 0.5 and bailiwick:group_commit_seconds:p99_1h > 0.2
        labels: {severity: ticket}
        annotations:
          summary: "1 of 100 commands of {{ $labels.jurisdiction }} takes more than {{ $value | humanizeDuration }}"
          runbook_url: docs/runbooks.md#alert-BailiwickCommitSlow
      - alert: BailiwickWalFsyncSlow
        expr: bailiwick:wal_fsync_seconds:p99_5m > 0.1 and bailiwick:wal_fsync_seconds:p99_1h > 0.05
        labels: {severity: ticket}
        annotations:
          summary: "the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for 1 of 100 syncs"
          runbook_url: docs/runbooks.md#alert-BailiwickWalFsyncSlow
      - alert: BailiwickDiskFills
        expr: predict_linear(bailiwick_disk_free_bytes[6h], 86400) < 0 and bailiwick_disk_free_bytes / bailiwick_disk_size_bytes < 0.3
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "the disk of {{ $labels.instance }} is full within a day"
          runbook_url: docs/runbooks.md#alert-BailiwickDiskFills
      - alert: BailiwickDiskAlmostFull
        expr: bailiwick_disk_free_bytes / bailiwick_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "the disk of {{ $labels.instance }} has less than a tenth left; when it is full, the process stops"
          runbook_url: docs/runbooks.md#alert-BailiwickDiskAlmostFull
      - alert: BailiwickGroupLarge
        expr: bailiwick_group_records / on (instance) group_left bailiwick_group_records_limit > 0.5
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.jurisdiction }}/{{ $labels.partition }} is {{ $value | humanizePercentage }} full on {{ $labels.instance }}; a full group takes no records"
          runbook_url: docs/runbooks.md#alert-BailiwickGroupLarge
      - alert: BailiwickVersionsDiffer
        expr: count(count by (version) (bailiwick_build_info)) > 1
        for: 1d
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} versions have been running side by side for a day: an upgrade was not finished"
          runbook_url: docs/runbooks.md#alert-BailiwickVersionsDiffer
      - alert: BailiwickVoterNotFollowed
        expr: max by (jurisdiction) (bailiwick_unfollowed_voters) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} voters of {{ $labels.jurisdiction }} may not lead: approvers do not know their note keys"
          runbook_url: docs/runbooks.md#alert-BailiwickVoterNotFollowed

  - name: bailiwick-writes
    rules:
      # 99.9 % of records taken at once, over 30 days; burn rates and windows as the SRE workbook has them.
      - alert: BailiwickRecordsNotTakenFast
        expr: bailiwick:records_not_taken:ratio_rate5m > 0.0144 and bailiwick:records_not_taken:ratio_rate1h > 0.0144
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of records are not accepted: the month's error budget will be used up in two days"
          runbook_url: docs/runbooks.md#alert-BailiwickRecordsNotTakenFast
      - alert: BailiwickRecordsNotTakenSlow
        expr: bailiwick:records_not_taken:ratio_rate30m > 0.006 and bailiwick:records_not_taken:ratio_rate6h > 0.006
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value | humanizePercentage }} of records are not accepted: the month's error budget will be used up in five days"
          runbook_url: docs/runbooks.md#alert-BailiwickRecordsNotTakenSlow
      - alert: BailiwickRecordsNotStored
        expr: (bailiwick_edge_session_ready == 0 and bailiwick_edge_frozen == 0) or (min by (jurisdiction) (bailiwick_jurisdiction_stores_records) == 0 unless on (jurisdiction) max by (jurisdiction) (bailiwick_jurisdiction_frozen) == 1)
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ or $labels.instance `the cluster` }} cannot store records of {{ $labels.jurisdiction }}"
          runbook_url: docs/runbooks.md#alert-BailiwickRecordsNotStored
      - alert: BailiwickEdgeOverloaded
        expr: rate(bailiwick_edge_overloaded_total[5m]) > 0.1 and rate(bailiwick_edge_overloaded_total[1h]) > 0.02
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} refuses calls because its queue is full"
          runbook_url: docs/runbooks.md#alert-BailiwickEdgeOverloaded
      - alert: BailiwickFeedRefused
        expr: sum by (backend) (increase(bailiwick_edge_feed_records_total{status="refused"}[1h])) > 20 > sum by (backend) (increase(bailiwick_edge_feed_records_total{status="accepted"}[1h]))
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "the edges refuse most records of backend {{ $labels.backend }}"
          runbook_url: docs/runbooks.md#alert-BailiwickFeedRefused
      - alert: BailiwickFeedSilent
        expr: count_over_time((sum by (backend) (increase(bailiwick_edge_feed_records_total[1h])) > 0)[7d:1h]) >= 24 unless sum by (backend) (increase(bailiwick_edge_feed_records_total[6h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "backend {{ $labels.backend }} has sent no record for six hours"
          runbook_url: docs/runbooks.md#alert-BailiwickFeedSilent
      - alert: BailiwickChangesRefused
        expr: sum(increase(bailiwick_edge_refused_changes_total[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "the edges have refused a phone number, an ending or a deletion, so answers about that account may be wrong"
          runbook_url: docs/runbooks.md#alert-BailiwickChangesRefused
      - alert: BailiwickRecordsWithoutId
        expr: sum(increase(bailiwick_edge_records_without_id_total[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "a backend sends records without an id, so each retry stores them again"
          runbook_url: docs/runbooks.md#alert-BailiwickRecordsWithoutId
      - alert: BailiwickEndingsUnusable
        expr: sum(increase(bailiwick_edge_unusable_endings_total[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "a backend's endings name only a number's digits, so those numbers stay on record with a doubtful end"
          runbook_url: docs/runbooks.md#alert-BailiwickEndingsUnusable
      - alert: BailiwickOutboxDamaged
        expr: time() - (bailiwick_edge_outbox_damage_timestamp_seconds != 0) < 86400
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has skipped a damaged entry of its outbox, so a number or an ending may be missing"
          runbook_url: docs/runbooks.md#alert-BailiwickOutboxDamaged
      - alert: BailiwickUnusualAccountChanges
        expr: sum by (kind) (increase(bailiwick_edge_account_changes_total[1h])) > 200 unless sum by (kind) (increase(bailiwick_edge_account_changes_total[1h])) < 5 * sum by (kind) (increase(bailiwick_edge_account_changes_total[7d] offset 1h)) / 168
        labels: {severity: page}
        annotations:
          summary: "backends send far more changes of the kind {{ $labels.kind }} than they did in the last week"
          runbook_url: docs/runbooks.md#alert-BailiwickUnusualAccountChanges
      - alert: BailiwickRecordsContradicted
        expr: increase(bailiwick_edge_contradictions_total[1h]) > 0
        labels: {severity: page}
        annotations:
          summary: "a vault told {{ $labels.instance }} that it has stored records of {{ $labels.jurisdiction }}, but no other voter has them"
          runbook_url: docs/runbooks.md#alert-BailiwickRecordsContradicted
      - alert: BailiwickRecordsUnconfirmed
        expr: bailiwick_edge_unconfirmed_seconds > 60
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "only one vault has confirmed to {{ $labels.instance }} that records of {{ $labels.jurisdiction }} are stored"
          runbook_url: docs/runbooks.md#alert-BailiwickRecordsUnconfirmed

  - name: bailiwick-disclosure
    rules:
      - alert: BailiwickJurisdictionFrozen
        expr: max by (jurisdiction) (bailiwick_jurisdiction_frozen) == 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.jurisdiction }} has been frozen for an hour: no records are accepted or released"
          runbook_url: docs/runbooks.md#alert-BailiwickJurisdictionFrozen
      - alert: BailiwickReleasesStuck
        expr: (max by (jurisdiction) (bailiwick_requests_pending{state=~"approved|releasing|failed"}) > 0 unless on (jurisdiction) max by (jurisdiction) (bailiwick_jurisdiction_frozen) == 1) or bailiwick_approver_releases_unsupplied > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "an approved request of {{ $labels.jurisdiction }} has not been released for 15 minutes{{ with $labels.instance }} by {{ . }}, which lacks older keys{{ end }}"
          runbook_url: docs/runbooks.md#alert-BailiwickReleasesStuck
      - alert: BailiwickReviewsWait
        expr: max by (jurisdiction) (min_over_time(bailiwick_requests_pending{state=~"triage|escalated|in-review"}[1d])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "requests of {{ $labels.jurisdiction }} have been waiting for reviewers for a day"
          runbook_url: docs/runbooks.md#alert-BailiwickReviewsWait
      - alert: BailiwickRetentionBehind
        # This uses the median of the vaults' values, as the alert for keys does below.
        expr: quantile by (jurisdiction, partition) (0.5, bailiwick_retention_lag_seconds) > 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "records of {{ $labels.jurisdiction }} should have been deleted {{ $value | humanizeDuration }} ago"
          runbook_url: docs/runbooks.md#alert-BailiwickRetentionBehind
      - alert: BailiwickUnconfirmedEndings
        expr: quantile by (jurisdiction, partition) (0.5, bailiwick_unconfirmed_endings) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} endings of phone numbers in {{ $labels.jurisdiction }} were over the daily budget, and are not confirmed"
          runbook_url: docs/runbooks.md#alert-BailiwickUnconfirmedEndings
      - alert: BailiwickBackupBehind
        # Only a leader knows how far the backup reaches. The others report 0, or an earlier time.
        expr: time() - max by (group, jurisdiction, partition) (bailiwick_backup_reach_timestamp_seconds) > 300 and max by (group, jurisdiction, partition) (bailiwick_backup_configured) == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "the backup of {{ $labels.jurisdiction }} (group {{ $labels.group }}) is missing, or more than five minutes behind"
          runbook_url: docs/runbooks.md#alert-BailiwickBackupBehind
      - alert: BailiwickBackupDamaged
        # The leader replaces the objects by itself, so the alert lasts for a day to be seen.
        expr: time() - max by (group, jurisdiction, partition) (bailiwick_backup_damage_timestamp_seconds != 0) < 86400
        labels: {severity: ticket}
        annotations:
          summary: "an object of the backup of {{ $labels.jurisdiction }} (group {{ $labels.group }}) was missing or changed"
          runbook_url: docs/runbooks.md#alert-BailiwickBackupDamaged
      - alert: BailiwickRehearsalMissing
        # A vault reports 0 until a rehearsal has been recorded. Such a group counts once its backup is eight days old.
        expr: time() - max by (group, jurisdiction, partition) (bailiwick_backup_rehearsal_timestamp_seconds != 0) > 8 * 86400 or (max by (group, jurisdiction, partition) (bailiwick_backup_rehearsal_timestamp_seconds) == 0 and max by (group, jurisdiction, partition) (bailiwick_backup_configured offset 8d) == 1)
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "no rehearsal has restored {{ $labels.jurisdiction }} (group {{ $labels.group }}) for more than eight days"
          runbook_url: docs/runbooks.md#alert-BailiwickRehearsalMissing
      - alert: BailiwickSnapshotsMissing
        # A vault reports 0 for a group of which it has no snapshot. A group with a backup needs none.
        expr: (max by (group, jurisdiction, partition) (bailiwick_snapshot_last_success_timestamp_seconds) == 0 or time() - max by (group, jurisdiction, partition) (bailiwick_snapshot_last_success_timestamp_seconds) > 172800) unless max by (group, jurisdiction, partition) (bailiwick_backup_configured) == 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "no snapshot of {{ $labels.jurisdiction }} (group {{ $labels.group }}) has been written and verified {{ if eq $value 0.0 }}yet{{ else }}for {{ $value | humanizeDuration }}{{ end }}"
          runbook_url: docs/runbooks.md#alert-BailiwickSnapshotsMissing
      - alert: BailiwickSnapshotsFail
        expr: sum by (group, jurisdiction, partition) (increase(bailiwick_snapshot_failures_total[3h])) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "scheduled snapshots of {{ $labels.jurisdiction }} (group {{ $labels.group }}) fail"
          runbook_url: docs/runbooks.md#alert-BailiwickSnapshotsFail
      - alert: BailiwickCertificateUnsigned
        expr: min by (jurisdiction) (min_over_time(bailiwick_key_certificates_unsigned[1d])) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "a key certificate of {{ $labels.jurisdiction }} has been waiting for members for a day"
          runbook_url: docs/runbooks.md#alert-BailiwickCertificateUnsigned
      - alert: BailiwickKeysOverdue
        # This uses the median of the vaults' values, so one that lies or lags can neither hide nor cause the alert.
        expr: quantile by (jurisdiction) (0.5, bailiwick_erasure_lag_seconds) > 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "private keys of {{ $labels.jurisdiction }} should have been destroyed {{ $value | humanizeDuration }} ago"
          runbook_url: docs/runbooks.md#alert-BailiwickKeysOverdue
      - alert: BailiwickHoldsExpire
        expr: quantile by (jurisdiction) (0.5, bailiwick_holds_expiring) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} holds of {{ $labels.jurisdiction }} end within a week; records that only they preserve are then deleted"
          runbook_url: docs/runbooks.md#alert-BailiwickHoldsExpire
      - alert: BailiwickCapsulesThin
        expr: increase(bailiwick_approver_capsules_thin_total[1d]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "only just enough members can still open some held records: {{ $labels.instance }} has destroyed the keys of their period"
          runbook_url: docs/runbooks.md#alert-BailiwickCapsulesThin
      - alert: BailiwickKeysLost
        # The bound "most" counts unknown approvers as sound, so that an upgrade wakes nobody.
        expr: max by (jurisdiction, role, member) (bailiwick_member_state{state="lacks-keys"}) or on (jurisdiction, role) min by (jurisdiction, role) (bailiwick_key_margin{bound="most"}) < 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ with $labels.member }}the disk of {{ . }} lacks{{ else }}too many {{ $labels.role }} approvers lack{{ end }} keys of stored records of {{ $labels.jurisdiction }}"
          runbook_url: docs/runbooks.md#alert-BailiwickKeysLost
      - alert: BailiwickCommitteeShort
        # A leader has no series for a committee until one of its approvers has connected.
        expr: (sum by (jurisdiction, role) (bailiwick_attending_approvers) or 0 * max by (jurisdiction, role) (bailiwick_committee_threshold) and on (jurisdiction) bailiwick_group_leading{partition="0"} == 1) < max by (jurisdiction, role) (bailiwick_committee_threshold) or on (jurisdiction) (min by (jurisdiction) (bailiwick_jurisdiction_answers_orders) == 0 unless on (jurisdiction) max by (jurisdiction) (bailiwick_jurisdiction_frozen) == 1)
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ with $labels.role }}too few {{ . }} approvers of {{ $labels.jurisdiction }} are connected: no records can be stored or released{{ else }}{{ $labels.jurisdiction }} cannot answer orders; bailiwick status says why{{ end }}"
          runbook_url: docs/runbooks.md#alert-BailiwickCommitteeShort
      - alert: BailiwickCommitteeWithoutSpare
        expr: sum by (jurisdiction, role) (bailiwick_attending_approvers) == max by (jurisdiction, role) (bailiwick_committee_threshold) or min by (jurisdiction, role) (bailiwick_key_margin{bound="most"}) == 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "if one more {{ $labels.role }} approver of {{ $labels.jurisdiction }} fails, some or all records cannot be released"
          runbook_url: docs/runbooks.md#alert-BailiwickCommitteeWithoutSpare
      - alert: BailiwickThresholdLowered
        expr: min by (jurisdiction, role) (bailiwick_approver_effective_threshold) <= 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "the keys of only {{ $value }} more {{ $labels.role }} members open that committee's part of old records of {{ $labels.jurisdiction }}"
          runbook_url: docs/runbooks.md#alert-BailiwickThresholdLowered
      - alert: BailiwickDrillFailed
        expr: bailiwick_drill_ok == 0
        labels: {severity: ticket}
        annotations:
          summary: "the last drill in {{ $labels.jurisdiction }} failed between order and receipt"
          runbook_url: docs/runbooks.md#alert-BailiwickDrillFailed
      - alert: BailiwickDrillMissing
        expr: time() - bailiwick_drill_last_success_timestamp_seconds > 8 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "no drill in {{ $labels.jurisdiction }} has succeeded for {{ $value | humanizeDuration }}"
          runbook_url: docs/runbooks.md#alert-BailiwickDrillMissing
      - alert: BailiwickLogFork
        expr: increase(bailiwick_approver_checkpoints_refused_total[15m]) > 0 or increase(bailiwick_witness_refused_total{reason="forked"}[15m]) > 0 or bailiwick_public_log_forked == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} was shown a log that contradicts what it knows"
          runbook_url: docs/runbooks.md#alert-BailiwickLogFork
      - alert: BailiwickVotersDisagree
        expr: increase(bailiwick_approver_voters_contradicted_total[15m]) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} was told different things by the vaults of one log"
          runbook_url: docs/runbooks.md#alert-BailiwickVotersDisagree
      # Of `bailiwick log monitor --metrics`, which the textfile collector of any machine reads.
      - alert: BailiwickPublishedLogWrong
        expr: max by (log, state) (bailiwick_monitor_state{state=~"forked|uncosigned|stale|damaged"}) == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.log }}, as published, is {{ $labels.state }}"
          runbook_url: docs/runbooks.md#alert-BailiwickPublishedLogWrong
      - alert: BailiwickCosignatureMissing
        expr: max by (log) (min_over_time(bailiwick_monitor_missing_cosignatures[1d])) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} witnesses of {{ $labels.log }} have not cosigned the published log for a day"
          runbook_url: docs/runbooks.md#alert-BailiwickCosignatureMissing
      - alert: BailiwickLogNotPublished
        expr: time() - max by (jurisdiction) (bailiwick_public_checkpoint_timestamp_seconds) > 10800
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "nothing new of the log of {{ $labels.jurisdiction }} has been published for {{ $value | humanizeDuration }}"
          runbook_url: docs/runbooks.md#alert-BailiwickLogNotPublished
      - alert: BailiwickPublishedLogUnwatched
        expr: time() - max by (log) (bailiwick_monitor_look_timestamp_seconds) > 7200 or max by (log) (bailiwick_monitor_state{state=~"unreachable|policy"}) == 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "nobody has checked {{ $labels.log }} from outside for hours"
          runbook_url: docs/runbooks.md#alert-BailiwickPublishedLogUnwatched
      - alert: BailiwickPartsDoNotOpen
        expr: increase(bailiwick_approver_sessions_complained_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot open its part of an edge's session"
          runbook_url: docs/runbooks.md#alert-BailiwickPartsDoNotOpen
      - alert: BailiwickPlacementViolation
        expr: bailiwick_placement_violations > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} holds {{ $value }} groups that are not allowed in its region"
          runbook_url: docs/runbooks.md#alert-BailiwickPlacementViolation

  - name: bailiwick-certificates
    rules:
      # With certificates of less than three months, as with SPIFFE, set both bounds to a half and a fifth of their life.
      - alert: BailiwickTlsCertificateExpires
        expr: bailiwick:tls_certificate_days_left < 30
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: 'the TLS certificate of {{ $labels.instance }} expires in {{ $value | printf "%.0f" }} days'
          runbook_url: docs/runbooks.md#alert-BailiwickTlsCertificateExpires
      - alert: BailiwickTlsCertificateEnds
        expr: bailiwick:tls_certificate_days_left < 1
        labels: {severity: page}
        annotations:
          summary: "the TLS certificate of {{ $labels.instance }} expires within a day; after that, no peer accepts it"
          runbook_url: docs/runbooks.md#alert-BailiwickTlsCertificateEnds
      - alert: BailiwickRevocationsExpire
        # Lists last 30 days and are made every week.
        expr: bailiwick:tls_revocations_days_left < 7
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: 'a revocation list of {{ $labels.instance }} expires in {{ $value | printf "%.0f" }} days'
          runbook_url: docs/runbooks.md#alert-BailiwickRevocationsExpire
      - alert: BailiwickRevocationsEnd
        expr: bailiwick:tls_revocations_days_left < 1
        labels: {severity: page}
        annotations:
          summary: "a revocation list of {{ $labels.instance }} expires within a day; after that, it accepts no peer of that authority"
          runbook_url: docs/runbooks.md#alert-BailiwickRevocationsEnd
      - alert: BailiwickKeyPeriodsShort
        # Rotation calls for keys 14 days before they end; by hand it is done a week ahead.
        expr: bailiwick:key_certificate_days_left < 5
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: 'keys of {{ $labels.jurisdiction }} are certified for {{ $value | printf "%.0f" }} more days'
          runbook_url: docs/runbooks.md#alert-BailiwickKeyPeriodsShort
      - alert: BailiwickKeyPeriodsEnd
        expr: bailiwick:key_certificate_days_left < 0.5
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "keys of {{ $labels.jurisdiction }} end within half a day; after that, no records are accepted"
          runbook_url: docs/runbooks.md#alert-BailiwickKeyPeriodsEnd
