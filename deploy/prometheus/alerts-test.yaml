# In each test only the first replica or group must raise the alert.
rule_files: [alerts.yaml]
tests:
  - name: LockstepReplicaDown
    interval: 1m
    input_series:
      - {series: 'up{job="lockstep", instance="a"}', values: 1 0x20}
      - {series: 'up{job="lockstep", instance="b"}', values: 1x21}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepReplicaDown
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: warning}
            exp_annotations:
              summary: "Replica a does not answer."
  - name: LockstepTooManyReplicasDown
    interval: 1m
    input_series:
      - {series: 'up{job="lockstep", instance="a"}', values: 0x20}
      - {series: 'up{job="lockstep", instance="b"}', values: 0x20}
      - {series: 'up{job="lockstep", instance="c"}', values: 1x20}
      - {series: 'up{job="lockstep", instance="d"}', values: 1x20}
      - {series: 'up{job="lockstep-other", instance="a"}', values: 0x20}
      - {series: 'up{job="lockstep-other", instance="b"}', values: 1x20}
      - {series: 'up{job="lockstep-other", instance="c"}', values: 1x20}
      - {series: 'up{job="lockstep-other", instance="d"}', values: 1x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepTooManyReplicasDown
        exp_alerts:
          - exp_labels: {job: lockstep, severity: critical}
            exp_annotations:
              summary: "More replicas of lockstep are down than it tolerates."
  - name: LockstepTargetsGone
    interval: 1m
    input_series:
      - {series: 'up{job="lockstep", instance="a"}', values: 1 1 stale}
      - {series: 'up{job="lockstep-other", instance="a"}', values: 1 1 stale}
      - {series: 'up{job="lockstep-other", instance="b"}', values: 1x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepTargetsGone
        exp_alerts:
          - exp_labels: {job: lockstep, severity: critical}
            exp_annotations:
              summary: "Prometheus finds no replica of lockstep."
  - name: LockstepTargetsGone with the only group
    interval: 1m
    input_series:
      - {series: 'up{job="lockstep", instance="a"}', values: 1 1 stale}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepTargetsGone
        exp_alerts:
          - exp_labels: {job: lockstep, severity: critical}
            exp_annotations:
              summary: "Prometheus finds no replica of lockstep."
  - name: LockstepTargetsGone without any history
    interval: 1m
    input_series:
      - {series: 'up{job="node", instance="a"}', values: 1x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepTargetsGone
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "Prometheus finds no replica of any group."
  - name: LockstepNoSpareMember
    interval: 1m
    input_series:
      - {series: 'lockstep_spare_members{job="lockstep", instance="a"}', values: 0x20}
      - {series: 'lockstep_spare_members{job="lockstep-other", instance="a"}', values: 0x20}
      - {series: 'lockstep_spare_members{job="lockstep-other", instance="b"}', values: 1x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepNoSpareMember
        exp_alerts:
          - exp_labels: {job: lockstep, severity: warning}
            exp_annotations:
              summary: "The group lockstep cannot spare another member."
  - name: LockstepBackupOld
    interval: 1m
    input_series:
      - {series: 'lockstep_backup_age_seconds{job="lockstep", instance="a"}', values: 94000+60x20}
      - {series: 'lockstep_backup_age_seconds{job="lockstep-other", instance="a"}', values: 94000+60x20}
      - {series: 'lockstep_backup_age_seconds{job="lockstep-other", instance="b"}', values: 86000+60x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepBackupOld
        exp_alerts:
          - exp_labels: {job: lockstep, severity: warning}
            exp_annotations:
              summary: "The last good backup of lockstep is older than 26 hours."
  - name: LockstepBackupMissing
    interval: 5m
    input_series:
      - {series: 'lockstep_backup_age_seconds{job="lockstep", instance="a"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN}
      - {series: 'lockstep_backup_age_seconds{job="lockstep-other", instance="a"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN}
      - {series: 'lockstep_backup_age_seconds{job="lockstep-other", instance="b"}', values: 0+300x13}
    alert_rule_test:
      - eval_time: 30m
        alertname: LockstepBackupMissing
      - eval_time: 65m
        alertname: LockstepBackupMissing
        exp_alerts:
          - exp_labels: {job: lockstep, severity: warning}
            exp_annotations:
              summary: "No replica of lockstep has made a good backup."
  - name: LockstepOpenFilesNearLimit
    interval: 1m
    input_series:
      - {series: 'process_files_open_files{job="lockstep", instance="a"}', values: 900x20}
      - {series: 'process_files_open_files{job="lockstep", instance="b"}', values: 700x20}
      - {series: 'process_files_max_files{job="lockstep", instance="a"}', values: 1000x20}
      - {series: 'process_files_max_files{job="lockstep", instance="b"}', values: 1000x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepOpenFilesNearLimit
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: warning}
            exp_annotations:
              summary: "Replica a uses more than 80% of its file descriptors."
  - name: LockstepOrderingStalled
    interval: 1m
    input_series:
      - {series: 'lockstep_pending_requests{job="lockstep", instance="a"}', values: 5x20}
      - {series: 'lockstep_pending_requests{job="lockstep", instance="b"}', values: 5x20}
      - {series: 'lockstep_pending_requests{job="lockstep", instance="c"}', values: 0x20}
      - {series: 'lockstep_last_delivered{job="lockstep", instance="a"}', values: 7x20}
      - {series: 'lockstep_last_delivered{job="lockstep", instance="b"}', values: 7+1x20}
      - {series: 'lockstep_last_delivered{job="lockstep", instance="c"}', values: 7x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepOrderingStalled
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: critical}
            exp_annotations:
              summary: "Replica a holds requests and delivers nothing."
  - name: LockstepReplicaLagging
    interval: 1m
    input_series:
      - {series: 'lockstep_lag_instances{job="lockstep", instance="a"}', values: 500x20}
      - {series: 'lockstep_lag_instances{job="lockstep", instance="b"}', values: 500x5 0x15}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepReplicaLagging
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: warning}
            exp_annotations:
              summary: "Replica a stays behind the others."
  - name: LockstepFrequentLeaderChanges
    interval: 1m
    input_series:
      - {series: 'lockstep_regency{job="lockstep", instance="a"}', values: 0+1x20}
      - {series: 'lockstep_regency{job="lockstep", instance="b"}', values: 0x5 1x15}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepFrequentLeaderChanges
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: warning}
            exp_annotations:
              summary: "Replica a saw more than 5 leader changes in 15 minutes."
  - name: LockstepReplicaDiverged
    interval: 1m
    input_series:
      - {series: 'lockstep_protocol_events_total{job="lockstep", instance="a", event="diverged"}', values: 0x5 1x15}
      - {series: 'lockstep_protocol_events_total{job="lockstep", instance="b", event="diverged"}', values: 0x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepReplicaDiverged
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, event: diverged, severity: critical}
            exp_annotations:
              summary: "The service gives other results on a than on other replicas."
  - name: LockstepClockWrong
    interval: 1m
    input_series:
      - {series: 'lockstep_clock_right{job="lockstep", instance="a"}', values: 0x20}
      - {series: 'lockstep_clock_right{job="lockstep", instance="b"}', values: 1x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepClockWrong
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: warning}
            exp_annotations:
              summary: "The clock of a differs from the others, so it counts as faulty."
  - name: LockstepDiskLow
    interval: 1m
    input_series:
      - {series: 'lockstep_disk_free_bytes{job="lockstep", instance="a"}', values: 536870912x20}
      - {series: 'lockstep_disk_free_bytes{job="lockstep", instance="b"}', values: 2147483648x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepDiskLow
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: warning}
            exp_annotations:
              summary: "Replica a has less than 1 GiB of disk space left."
  - name: LockstepStateNearQuota
    interval: 1m
    input_series:
      - {series: 'lockstep_state_bytes{job="lockstep", instance="a"}', values: 95x20}
      - {series: 'lockstep_state_bytes{job="lockstep", instance="b"}', values: 50x20}
      - {series: 'lockstep_state_bytes{job="lockstep", instance="c"}', values: 95x20}
      - {series: 'lockstep_state_quota_bytes{job="lockstep", instance="a"}', values: 100x20}
      - {series: 'lockstep_state_quota_bytes{job="lockstep", instance="b"}', values: 100x20}
      - {series: 'lockstep_state_quota_bytes{job="lockstep", instance="c"}', values: 0x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepStateNearQuota
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: warning}
            exp_annotations:
              summary: "The state on a uses more than 90% of its quota."
  - name: LockstepHeapNearLimit
    interval: 1m
    input_series:
      - {series: 'lockstep_heap_used_bytes{job="lockstep", instance="a"}', values: 95x20}
      - {series: 'lockstep_heap_used_bytes{job="lockstep", instance="b"}', values: 95x9 20 95x10}
      - {series: 'lockstep_heap_max_bytes{job="lockstep", instance="a"}', values: 100x20}
      - {series: 'lockstep_heap_max_bytes{job="lockstep", instance="b"}', values: 100x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepHeapNearLimit
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: warning}
            exp_annotations:
              summary: "More than 90% of the heap of a stays in use."
  - name: LockstepClientCertificateExpiring
    interval: 1m
    input_series:
      - {series: 'lockstep_client_certificate_remaining_seconds{job="lockstep", instance="a"}', values: 86400x20}
      - {series: 'lockstep_client_certificate_remaining_seconds{job="lockstep-b", instance="b"}', values: 2000000x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepClientCertificateExpiring
        exp_alerts:
          - exp_labels: {job: lockstep, severity: warning}
            exp_annotations:
              summary: "The certificate of a connected client expires within 14 days; lockstep status names it."
  - name: LockstepServiceStuck
    interval: 1m
    input_series:
      - {series: 'lockstep_service_stuck{job="lockstep", instance="a"}', values: 1x20}
      - {series: 'lockstep_service_stuck{job="lockstep", instance="b"}', values: 0x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepServiceStuck
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: critical}
            exp_annotations:
              summary: "A command does not end on a; lockstep status names it."
  - name: LockstepStorageDamaged
    interval: 1m
    input_series:
      - {series: 'lockstep_storage_damage_total{job="lockstep", instance="a"}', values: 1x20}
      - {series: 'lockstep_storage_damage_total{job="lockstep", instance="b"}', values: 0x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepStorageDamaged
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: warning}
            exp_annotations:
              summary: "Replica a has found damaged files; its log names them."
  - name: LockstepStorageUnrepaired
    interval: 1m
    input_series:
      - {series: 'lockstep_storage_damaged_files{job="lockstep", instance="a"}', values: 1x20}
      - {series: 'lockstep_storage_damaged_files{job="lockstep", instance="b"}', values: 0x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepStorageUnrepaired
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: critical}
            exp_annotations:
              summary: "Replica a cannot repair a file; lockstep status names it."
  - name: LockstepReplicaUnavailable
    interval: 1m
    input_series:
      - {series: 'lockstep_condition{job="lockstep", instance="a", level="unavailable", code="disk_stalled"}', values: 1x20}
      - {series: 'lockstep_condition{job="lockstep", instance="b", level="unavailable", code="disk_stalled"}', values: 0x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepReplicaUnavailable
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: critical, level: unavailable, code: disk_stalled}
            exp_annotations:
              summary: "Replica a is not ready: disk_stalled."
  - name: LockstepReplicaDegraded
    interval: 1m
    input_series:
      - {series: 'lockstep_condition{job="lockstep", instance="a", level="degraded", code="quota_full"}', values: 1x20}
      - {series: 'lockstep_condition{job="lockstep", instance="b", level="degraded", code="quota_full"}', values: 0x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepReplicaDegraded
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: critical, level: degraded, code: quota_full}
            exp_annotations:
              summary: "Replica a is degraded: quota_full."
  - name: LockstepReplicaWarning
    interval: 1m
    input_series:
      - {series: 'lockstep_condition{job="lockstep", instance="a", level="warning", code="service_warning"}', values: 1x20}
      - {series: 'lockstep_condition{job="lockstep", instance="b", level="warning", code="service_warning"}', values: 0x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: LockstepReplicaWarning
        exp_alerts:
          - exp_labels: {job: lockstep, instance: a, severity: warning, level: warning, code: service_warning}
            exp_annotations:
              summary: "Replica a warns of service_warning; lockstep status has the remedy."
