# Prometheus alerting rules. List this file under rule_files.
# Each alert has an entry in docs/guide/runbook.md and a case in alerts.test.yml.
groups:
  - name: touchmark
    rules:
      - alert: TouchmarkChainStalled
        expr: touchmark_block_age_seconds > touchmark_idle_interval_seconds + 30 unless touchmark_height{stage="network"} - ignoring (stage) touchmark_height{stage="final"} > 4
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has had no new block for {{ $value | humanizeDuration }}"
          runbook: docs/guide/runbook.md#touchmarkchainstalled
      - alert: TouchmarkQuorumLost
        expr: touchmark_quorum_margin < 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} sees too few voting validators to make blocks"
          runbook: docs/guide/runbook.md#touchmarkquorumlost
      - alert: TouchmarkQuorumAtRisk
        expr: touchmark_quorum_margin == 0 and on (instance) touchmark_validator_voting == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The chain of {{ $labels.instance }} stops if one more validator fails"
          runbook: docs/guide/runbook.md#touchmarkquorumatrisk
      - alert: TouchmarkValidatorNotVoting
        expr: touchmark_validator_voting == 0 or touchmark_validator_voting and changes(touchmark_validator_voting[10m]) >= 10
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The validator of {{ $labels.name }} ({{ $labels.validator }}) is not voting, as seen by {{ $labels.instance }}"
          runbook: docs/guide/runbook.md#touchmarkvalidatornotvoting
      - alert: TouchmarkFrequentViewChanges
        expr: increase(touchmark_replica_events_total{kind="viewChange"}[30m]) > 5
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has changed its leader more than five times in 30 minutes"
          runbook: docs/guide/runbook.md#touchmarkfrequentviewchanges
      - alert: TouchmarkDoubleSigning
        expr: time() - touchmark_double_sign_timestamp_seconds < 86400
        labels:
          severity: critical
        annotations:
          summary: "The validator of {{ $labels.name }} ({{ $labels.validator }}) has signed conflicting batches, as seen by {{ $labels.instance }}"
          runbook: docs/guide/runbook.md#touchmarkdoublesigning
      # Kubernetes removes the target of a pod that is gone, and its series with it.
      - alert: TouchmarkDown
        expr: up{job="touchmark"} == 0 or max_over_time(up{job="touchmark"}[1h]) unless up
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          runbook: docs/guide/runbook.md#touchmarkdown
      - alert: TouchmarkHalted
        expr: touchmark_halted == 1 unless touchmark_signer_unavailable == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has halted. See its log for the reason."
          runbook: docs/guide/runbook.md#touchmarkhalted
      - alert: TouchmarkDataDamaged
        expr: touchmark_damaged_reads_total > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has damaged data. Stop it and run `touchmark-node repair`."
          runbook: docs/guide/runbook.md#touchmarkdatadamaged
      - alert: TouchmarkServiceRestarted
        expr: increase(touchmark_service_restarts_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A service thread failed and was restarted on {{ $labels.instance }}. Run `touchmark node doctor`."
          runbook: docs/guide/runbook.md#touchmarkservicerestarted
      - alert: TouchmarkHandlerFault
        expr: increase(touchmark_handler_faults_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "An operation or timer hit a bug on {{ $labels.instance }}. See its log and docs/guide/handler-faults.md."
          runbook: docs/guide/runbook.md#touchmarkhandlerfault
      - alert: TouchmarkTimersParked
        expr: touchmark_parked_timers > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} timers are parked and may hold money. Run `touchmark governance timer list`."
          runbook: docs/guide/runbook.md#touchmarktimersparked
      - alert: TouchmarkBehind
        expr: touchmark_height{stage="network"} - ignoring (stage) touchmark_height{stage="final"} > 4 and touchmark_block_age_seconds > 30
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} heights behind the network"
          runbook: docs/guide/runbook.md#touchmarkbehind
      - alert: TouchmarkUpgradeRequired
        expr: touchmark_upgrade_timestamp_seconds and touchmark_upgrade_required == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} must be upgraded before {{ $value | humanizeTimestamp }}"
          runbook: docs/guide/runbook.md#touchmarkupgraderequired
      - alert: TouchmarkValidatorNotUpgraded
        expr: touchmark_upgrade_ready == 0 and ignoring (name, validator) touchmark_upgrade_timestamp_seconds - time() < 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} ({{ $labels.validator }}) is not ready for an upgrade that is due within a day, or overdue"
          runbook: docs/guide/runbook.md#touchmarkvalidatornotupgraded
      - alert: TouchmarkClockSkew
        expr: abs(touchmark_clock_offset_seconds) > 0.05 unless on (instance) touchmark_clock_fault == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The clocks of {{ $labels.instance }} and {{ $labels.name }} ({{ $labels.validator }}) are {{ $value }} s apart"
          runbook: docs/guide/runbook.md#touchmarkclockskew
      - alert: TouchmarkClockWrong
        expr: touchmark_clock_fault == 1 or max without (clock) (abs(touchmark_clock_time_seconds - timestamp(touchmark_clock_time_seconds))) > 15
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from that of the validators or of Prometheus"
          runbook: docs/guide/runbook.md#touchmarkclockwrong
      - alert: TouchmarkLaneInFuture
        expr: touchmark_future_lanes > 0
        labels:
          severity: warning
        annotations:
          summary: "A validator's lane is in the future, and its key must be replaced. See the log of {{ $labels.instance }}."
          runbook: docs/guide/runbook.md#touchmarklaneinfuture
      - alert: TouchmarkFileStoreFailing
        expr: increase(touchmark_file_store_errors_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot read or write files. See its log for the reason."
          runbook: docs/guide/runbook.md#touchmarkfilestorefailing
      - alert: TouchmarkSignerUnavailable
        expr: touchmark_signer_unavailable == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot reach its signer, and signs nothing"
          runbook: docs/guide/runbook.md#touchmarksignerunavailable
  - name: touchmark-host
    rules:
      - alert: TouchmarkPaused
        expr: touchmark_disk_paused == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is paused until its disk has free space"
          runbook: docs/guide/runbook.md#touchmarkpaused
      - alert: TouchmarkDiskAlmostFull
        expr: touchmark_disk_free_bytes{volume=~"data|wal|chain"} - touchmark_disk_min_free_bytes < 1024 ^ 3
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} pauses after less than 1 GiB of further writes to its {{ $labels.volume }} disk"
          runbook: docs/guide/runbook.md#touchmarkdiskalmostfull
      - alert: TouchmarkDiskSpaceLow
        expr: touchmark_disk_free_bytes / touchmark_disk_size_bytes < 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.volume }} disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} free"
          runbook: docs/guide/runbook.md#touchmarkdiskspacelow
      - alert: TouchmarkDiskFillingUp
        expr: touchmark_disk_days_until_full < 14
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.volume }} disk of {{ $labels.instance }} will be full in {{ $value }} days"
          runbook: docs/guide/runbook.md#touchmarkdiskfillingup
      - alert: TouchmarkDiskInodesLow
        expr: touchmark_disk_free_inodes < 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.volume }} disk of {{ $labels.instance }} has {{ $value }} free inodes"
          runbook: docs/guide/runbook.md#touchmarkdiskinodeslow
      - alert: TouchmarkCertificateExpiring
        expr: touchmark_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.listener }} certificate of {{ $labels.instance }} expires within 14 days, or has expired"
          runbook: docs/guide/runbook.md#touchmarkcertificateexpiring
      - alert: TouchmarkReloadFailed
        expr: touchmark_config_reload_failed == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} could not reload its configuration, and may not start again"
          runbook: docs/guide/runbook.md#touchmarkreloadfailed
      - alert: TouchmarkBackupOld
        expr: time() - (touchmark_last_backup_timestamp_seconds > 0) > 2 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The latest backup of {{ $labels.instance }} is more than two days old"
          runbook: docs/guide/runbook.md#touchmarkbackupold
      - alert: TouchmarkBackupMissing
        expr: touchmark_last_backup_timestamp_seconds == 0
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has never been backed up"
          runbook: docs/guide/runbook.md#touchmarkbackupmissing
  # A main-chain node reports every channel. To watch only yours, add a matcher such as {channel="chan1…"}.
  - name: touchmark-channels
    rules:
      - alert: TouchmarkChannelAnchorOld
        expr: touchmark_channel_anchor_age_seconds > touchmark_channel_anchor_timeout_seconds / 2 or touchmark_relay_anchor_age_seconds{chain="main"} > ignoring (chain) touchmark_relay_anchor_timeout_seconds / 2
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Half of the anchor timeout of channel {{ or $labels.name $labels.channel }} has passed on {{ $labels.instance }}. Check its validators and relayer."
          runbook: docs/guide/runbook.md#touchmarkchannelanchorold
      - alert: TouchmarkChannelClosing
        expr: touchmark_channel_status{status="CLOSING"} == 1 or touchmark_relay_channel_closing == 1
        labels:
          severity: critical
        annotations:
          summary: "A member has requested the closure of channel {{ $labels.channel }}. Anchor a recent block to cancel the request."
          runbook: docs/guide/runbook.md#touchmarkchannelclosing
      - alert: TouchmarkChannelTransferStuck
        expr: touchmark_channel_oldest_pending_transfer_age_seconds > 600
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "A transfer of channel {{ $labels.name }} has been pending for {{ $value | humanizeDuration }}. Check the relayer."
          runbook: docs/guide/runbook.md#touchmarkchanneltransferstuck
      - alert: TouchmarkChannelTransferOverdue
        expr: touchmark_channel_overdue_transfers > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} transfers of channel {{ $labels.name }} are past their deadline and have not been refunded"
          runbook: docs/guide/runbook.md#touchmarkchanneltransferoverdue
      - alert: TouchmarkRelayerDown
        expr: up{job="touchmark-relay"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The relayer at {{ $labels.instance }} is not responding"
          runbook: docs/guide/runbook.md#touchmarkrelayerdown
      - alert: TouchmarkRelayerFailing
        expr: time() - touchmark_relay_last_success_timestamp_seconds > 300
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The relayer of channel {{ $labels.channel }} has not completed a round for 5 minutes. See its output."
          runbook: docs/guide/runbook.md#touchmarkrelayerfailing
