# Scrape each group as one job whose name begins with "lockstep". Test: promtool test rules alerts-test.yaml
groups:
  - name: lockstep
    rules:
      - alert: LockstepReplicaDown
        expr: up{job=~"lockstep.*"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Replica {{ $labels.instance }} does not answer."
      # For Byzantine mode with equal weights and no learners in the job. In crash mode, replace 3 by 2.
      - alert: LockstepTooManyReplicasDown
        expr: 3 * count by (job) (up{job=~"lockstep.*"} == 0) >= count by (job) (up{job=~"lockstep.*"})
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "More replicas of {{ $labels.job }} are down than it tolerates."
      # Targets that leave service discovery, as deleted pods do, have no "up" of 0.
      - alert: LockstepTargetsGone
        expr: >-
          (count by (job) (count_over_time(up{job=~"lockstep.*"}[1d])) unless count by (job) (up{job=~"lockstep.*"}))
          or on () absent(up{job=~"lockstep.*"})
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Prometheus finds no replica of {{ or $labels.job "any group" }}.'
      # Remove it for a group that tolerates no fault.
      - alert: LockstepNoSpareMember
        expr: max by (job) (lockstep_spare_members) < 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The group {{ $labels.job }} cannot spare another member."
      # For daily backups of any one replica.
      - alert: LockstepBackupOld
        expr: min by (job) (lockstep_backup_age_seconds) > 26 * 3600
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The last good backup of {{ $labels.job }} is older than 26 hours."
      # The age is NaN until a replica's first backup, and no comparison holds for NaN.
      - alert: LockstepBackupMissing
        expr: count by (job) (lockstep_backup_age_seconds) unless count by (job) (lockstep_backup_age_seconds >= 0)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "No replica of {{ $labels.job }} has made a good backup."
      - alert: LockstepOpenFilesNearLimit
        expr: process_files_open_files{job=~"lockstep.*"} / process_files_max_files > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Replica {{ $labels.instance }} uses more than 80% of its file descriptors."
      - alert: LockstepOrderingStalled
        expr: lockstep_pending_requests > 0 and changes(lockstep_last_delivered[2m]) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Replica {{ $labels.instance }} holds requests and delivers nothing."
      - alert: LockstepServiceStuck
        expr: lockstep_service_stuck == 1
        labels:
          severity: critical
        annotations:
          summary: "A command does not end on {{ $labels.instance }}; lockstep status names it."
      - alert: LockstepReplicaLagging
        expr: lockstep_lag_instances > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Replica {{ $labels.instance }} stays behind the others."
      - alert: LockstepFrequentLeaderChanges
        expr: changes(lockstep_regency[15m]) > 5
        labels:
          severity: warning
        annotations:
          summary: "Replica {{ $labels.instance }} saw more than 5 leader changes in 15 minutes."
      - alert: LockstepReplicaDiverged
        expr: lockstep_protocol_events_total{event="diverged"} > 0
        labels:
          severity: critical
        annotations:
          summary: "The service gives other results on {{ $labels.instance }} than on other replicas."
      - alert: LockstepClockWrong
        expr: lockstep_clock_right == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the others, so it counts as faulty."
      - alert: LockstepStorageDamaged
        # The second part covers damage that was counted before a first scrape.
        expr: >-
          increase(lockstep_storage_damage_total[1d]) > 0
          or (lockstep_storage_damage_total > 0 unless lockstep_storage_damage_total offset 1d)
        labels:
          severity: warning
        annotations:
          summary: "Replica {{ $labels.instance }} has found damaged files; its log names them."
      - alert: LockstepStorageUnrepaired
        expr: lockstep_storage_damaged_files > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "Replica {{ $labels.instance }} cannot repair a file; lockstep status names it."
      - alert: LockstepDiskLow
        expr: lockstep_disk_free_bytes < 1024 * 1024 * 1024
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Replica {{ $labels.instance }} has less than 1 GiB of disk space left."
      - alert: LockstepStateNearQuota
        expr: lockstep_state_bytes / (lockstep_state_quota_bytes > 0) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The state on {{ $labels.instance }} uses more than 90% of its quota."
      - alert: LockstepHeapNearLimit
        expr: min_over_time(lockstep_heap_used_bytes[10m]) / lockstep_heap_max_bytes > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "More than 90% of the heap of {{ $labels.instance }} stays in use."
      - alert: LockstepClientCertificateExpiring
        expr: min by (job) (lockstep_client_certificate_remaining_seconds) < 14 * 24 * 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of a connected client expires within 14 days; lockstep status names it."
      # These cover every condition that has no alert of its own above.
      - alert: LockstepReplicaUnavailable
        expr: lockstep_condition{level="unavailable", code!~"service_stuck|diverged|wrong_clock"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Replica {{ $labels.instance }} is not ready: {{ $labels.code }}."
      - alert: LockstepReplicaDegraded
        expr: lockstep_condition{level="degraded", code!="storage_damaged"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Replica {{ $labels.instance }} is degraded: {{ $labels.code }}."
      - alert: LockstepReplicaWarning
        expr: lockstep_condition{level="warning", code!~"quota_near|certificate_expiring"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Replica {{ $labels.instance }} warns of {{ $labels.code }}; lockstep status has the remedy."
