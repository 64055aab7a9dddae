# Run with `promtool test rules alerts.test.yml`. Each case shows an alert that is silent, and later fires.
rule_files: [alerts.yml]
evaluation_interval: 10m
tests:
  - name: TouchmarkChainStalled
    interval: 1m
    input_series:
      - series: 'touchmark_block_age_seconds{instance="a"}'
        values: 62+0x75 120+0x14
      - series: 'touchmark_idle_interval_seconds{instance="a"}'
        values: 60+0x90
    alert_rule_test:
      - { alertname: TouchmarkChainStalled, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkChainStalled
        eval_time: 90m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "critical" }
            exp_annotations:
              summary: "a has had no new block for 2m 0s"
              runbook: docs/guide/runbook.md#touchmarkchainstalled
  - name: TouchmarkQuorumLost
    interval: 1m
    input_series:
      - series: 'touchmark_quorum_margin{instance="a"}'
        values: 0+0x75 -1+0x14
    alert_rule_test:
      - { alertname: TouchmarkQuorumLost, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkQuorumLost
        eval_time: 90m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "critical" }
            exp_annotations:
              summary: "a sees too few voting validators to make blocks"
              runbook: docs/guide/runbook.md#touchmarkquorumlost
  - name: TouchmarkQuorumAtRisk
    interval: 1m
    input_series:
      - series: 'touchmark_quorum_margin{instance="a"}'
        values: 0+0x90
      - series: 'touchmark_validator_voting{instance="a",validator="1f2e3d4c",name="Acme"}'
        values: 1+0x75 0+0x14
    alert_rule_test:
      - { alertname: TouchmarkQuorumAtRisk, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkQuorumAtRisk
        eval_time: 90m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "critical" }
            exp_annotations:
              summary: "The chain of a stops if one more validator fails"
              runbook: docs/guide/runbook.md#touchmarkquorumatrisk
  - name: TouchmarkValidatorNotVoting
    interval: 1m
    input_series:
      - series: 'touchmark_validator_voting{instance="a",validator="1f2e3d4c",name="Acme"}'
        values: 1+0x75 0+0x14
    alert_rule_test:
      - { alertname: TouchmarkValidatorNotVoting, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkValidatorNotVoting
        eval_time: 90m
        exp_alerts:
          - exp_labels: { instance: "a", validator: "1f2e3d4c", name: "Acme", severity: "warning" }
            exp_annotations:
              summary: "The validator of Acme (1f2e3d4c) is not voting, as seen by a"
              runbook: docs/guide/runbook.md#touchmarkvalidatornotvoting
  - name: TouchmarkFrequentViewChanges
    interval: 1m
    input_series:
      - series: 'touchmark_replica_events_total{instance="a",kind="viewChange"}'
        values: 0+0x50 2+0x24 3+1x15
      - series: 'touchmark_replica_events_total{instance="a",kind="delivered"}'
        values: 0+60x90
    alert_rule_test:
      - { alertname: TouchmarkFrequentViewChanges, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkFrequentViewChanges
        eval_time: 90m
        exp_alerts:
          - exp_labels: { instance: "a", kind: "viewChange", severity: "warning" }
            exp_annotations:
              summary: "a has changed its leader more than five times in 30 minutes"
              runbook: docs/guide/runbook.md#touchmarkfrequentviewchanges
  - name: TouchmarkDoubleSigning
    interval: 1m
    input_series:
      - series: 'touchmark_double_sign_timestamp_seconds{instance="a",validator="1f2e3d4c",name="Acme"}'
        values: _x75 4500+0x1500
    alert_rule_test:
      - { alertname: TouchmarkDoubleSigning, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkDoubleSigning
        eval_time: 90m
        exp_alerts:
          - exp_labels: { instance: "a", validator: "1f2e3d4c", name: "Acme", severity: "critical" }
            exp_annotations:
              summary: "The validator of Acme (1f2e3d4c) has signed conflicting batches, as seen by a"
              runbook: docs/guide/runbook.md#touchmarkdoublesigning
      - { alertname: TouchmarkDoubleSigning, eval_time: 26h, exp_alerts: [] }
  - name: TouchmarkClockWrong
    interval: 1m
    input_series:
      - series: 'touchmark_clock_time_seconds{instance="a",clock="system"}'
        values: 1+60x75 9000+60x14
    alert_rule_test:
      - { alertname: TouchmarkClockWrong, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkClockWrong
        eval_time: 90m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "critical" }
            exp_annotations:
              summary: "The clock of a differs from that of the validators or of Prometheus"
              runbook: docs/guide/runbook.md#touchmarkclockwrong
  - name: TouchmarkReloadFailed
    interval: 1m
    input_series:
      - series: 'touchmark_config_reload_failed{instance="a"}'
        values: 0+0x75 1+0x14
    alert_rule_test:
      - { alertname: TouchmarkReloadFailed, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkReloadFailed
        eval_time: 90m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "warning" }
            exp_annotations:
              summary: "a could not reload its configuration, and may not start again"
              runbook: docs/guide/runbook.md#touchmarkreloadfailed
  - name: TouchmarkDown
    interval: 1m
    input_series:
      - series: 'up{job="touchmark",instance="a"}'
        values: 1+0x75 0+0x14
    alert_rule_test:
      - { alertname: TouchmarkDown, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkDown
        eval_time: 90m
        exp_alerts:
          - exp_labels: { job: "touchmark", instance: "a", severity: "critical" }
            exp_annotations:
              summary: "a is not responding"
              runbook: docs/guide/runbook.md#touchmarkdown
  - name: TouchmarkHalted
    interval: 1m
    input_series:
      - series: 'touchmark_halted{instance="a"}'
        values: 0+0x75 1+0x4
    alert_rule_test:
      - { alertname: TouchmarkHalted, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkHalted
        eval_time: 80m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "critical" }
            exp_annotations:
              summary: "a has halted. See its log for the reason."
              runbook: docs/guide/runbook.md#touchmarkhalted
  - name: TouchmarkDataDamaged
    interval: 1m
    input_series:
      - series: 'touchmark_damaged_reads_total{instance="a"}'
        values: 0+0x75 1+0x4
    alert_rule_test:
      - { alertname: TouchmarkDataDamaged, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkDataDamaged
        eval_time: 80m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "critical" }
            exp_annotations:
              summary: "a has damaged data. Stop it and run `touchmark-node repair`."
              runbook: docs/guide/runbook.md#touchmarkdatadamaged
  - name: TouchmarkServiceRestarted
    interval: 1m
    input_series:
      - series: 'touchmark_service_restarts_total{instance="a"}'
        values: 2+0x75 3+0x4
    alert_rule_test:
      - { alertname: TouchmarkServiceRestarted, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkServiceRestarted
        eval_time: 80m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "warning" }
            exp_annotations:
              summary: "A service thread failed and was restarted on a. Run `touchmark node doctor`."
              runbook: docs/guide/runbook.md#touchmarkservicerestarted
  - name: TouchmarkHandlerFault
    interval: 1m
    input_series:
      - series: 'touchmark_handler_faults_total{instance="a"}'
        values: 2+0x75 3+0x4
    alert_rule_test:
      - { alertname: TouchmarkHandlerFault, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkHandlerFault
        eval_time: 80m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "warning" }
            exp_annotations:
              summary: "An operation or timer hit a bug on a. See its log and docs/guide/handler-faults.md."
              runbook: docs/guide/runbook.md#touchmarkhandlerfault
  - name: TouchmarkTimersParked
    interval: 1m
    input_series:
      - series: 'touchmark_parked_timers{instance="a"}'
        values: 0+0x75 2+0x4
    alert_rule_test:
      - { alertname: TouchmarkTimersParked, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkTimersParked
        eval_time: 80m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "warning" }
            exp_annotations:
              summary: "2 timers are parked and may hold money. Run `touchmark governance timer list`."
              runbook: docs/guide/runbook.md#touchmarktimersparked
  - name: TouchmarkBehind
    interval: 1m
    input_series:
      - series: 'touchmark_height{stage="network",instance="a"}'
        values: 1004+0x75 1006+0x14
      - series: 'touchmark_block_age_seconds{instance="a"}'
        values: 360+0x90
      - series: 'touchmark_height{stage="final",instance="a"}'
        values: 1000+0x90
    alert_rule_test:
      - { alertname: TouchmarkBehind, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkBehind
        eval_time: 90m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "warning" }
            exp_annotations:
              summary: "a is 6 heights behind the network"
              runbook: docs/guide/runbook.md#touchmarkbehind
  - name: TouchmarkUpgradeRequired
    interval: 1m
    input_series:
      - series: 'touchmark_upgrade_timestamp_seconds{instance="a"}'
        values: 9000+0x80
      - series: 'touchmark_upgrade_required{instance="a"}'
        values: 0+0x75 1+0x4
    alert_rule_test:
      - { alertname: TouchmarkUpgradeRequired, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkUpgradeRequired
        eval_time: 80m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "warning" }
            exp_annotations:
              summary: "a must be upgraded before 1970-01-01 02:30:00 +0000 UTC"
              runbook: docs/guide/runbook.md#touchmarkupgraderequired
  - name: TouchmarkValidatorNotUpgraded
    interval: 1m
    input_series:
      - series: 'touchmark_upgrade_timestamp_seconds{instance="a"}'
        values: 90600+0x90
      - series: 'touchmark_upgrade_ready{instance="a",validator="1f2e3d4c",name="acme"}'
        values: 1+0x90
      - series: 'touchmark_upgrade_ready{instance="a",validator="5b6a7988",name="acme"}'
        values: 0+0x90
    alert_rule_test:
      - { alertname: TouchmarkValidatorNotUpgraded, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkValidatorNotUpgraded
        eval_time: 90m
        exp_alerts:
          - exp_labels: { instance: "a", validator: "5b6a7988", name: "acme", severity: "warning" }
            exp_annotations:
              summary: "acme (5b6a7988) is not ready for an upgrade that is due within a day, or overdue"
              runbook: docs/guide/runbook.md#touchmarkvalidatornotupgraded
  - name: TouchmarkClockSkew
    interval: 1m
    input_series:
      - series: 'touchmark_clock_offset_seconds{instance="a",validator="1f2e3d4c",name="Acme"}'
        values: 0.04+0x75 -0.06+0x14
    alert_rule_test:
      - { alertname: TouchmarkClockSkew, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkClockSkew
        eval_time: 90m
        exp_alerts:
          - exp_labels: { validator: "1f2e3d4c", name: "Acme", instance: "a", severity: "warning" }
            exp_annotations:
              summary: "The clocks of a and Acme (1f2e3d4c) are 0.06 s apart"
              runbook: docs/guide/runbook.md#touchmarkclockskew
  - name: TouchmarkLaneInFuture
    interval: 1m
    input_series:
      - series: 'touchmark_future_lanes{instance="a"}'
        values: 0+0x75 1+0x4
    alert_rule_test:
      - { alertname: TouchmarkLaneInFuture, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkLaneInFuture
        eval_time: 80m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "warning" }
            exp_annotations:
              summary: "A validator's lane is in the future, and its key must be replaced. See the log of a."
              runbook: docs/guide/runbook.md#touchmarklaneinfuture
  - name: TouchmarkFileStoreFailing
    interval: 1m
    input_series:
      - series: 'touchmark_file_store_errors_total{instance="a"}'
        values: 4+0x75 5+0x4
    alert_rule_test:
      - { alertname: TouchmarkFileStoreFailing, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkFileStoreFailing
        eval_time: 80m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "warning" }
            exp_annotations:
              summary: "a cannot read or write files. See its log for the reason."
              runbook: docs/guide/runbook.md#touchmarkfilestorefailing
  - name: TouchmarkSignerUnavailable
    interval: 1m
    input_series:
      - series: 'touchmark_signer_unavailable{instance="a"}'
        values: 0+0x75 1+0x4
    alert_rule_test:
      - { alertname: TouchmarkSignerUnavailable, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkSignerUnavailable
        eval_time: 80m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "critical" }
            exp_annotations:
              summary: "a cannot reach its signer, and signs nothing"
              runbook: docs/guide/runbook.md#touchmarksignerunavailable
  - name: TouchmarkPaused
    interval: 1m
    input_series:
      - series: 'touchmark_disk_paused{instance="a"}'
        values: 0+0x75 1+0x4
    alert_rule_test:
      - { alertname: TouchmarkPaused, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkPaused
        eval_time: 80m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "critical" }
            exp_annotations:
              summary: "a is paused until its disk has free space"
              runbook: docs/guide/runbook.md#touchmarkpaused
  - name: TouchmarkDiskAlmostFull
    interval: 1m
    input_series:
      - series: 'touchmark_disk_free_bytes{volume="data",instance="a"}'
        values: 2147483648+0x75 1073741824+0x14
      - series: 'touchmark_disk_min_free_bytes{volume="data",instance="a"}'
        values: 67108864+0x90
    alert_rule_test:
      - { alertname: TouchmarkDiskAlmostFull, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkDiskAlmostFull
        eval_time: 90m
        exp_alerts:
          - exp_labels: { volume: "data", instance: "a", severity: "critical" }
            exp_annotations:
              summary: "a pauses after less than 1 GiB of further writes to its data disk"
              runbook: docs/guide/runbook.md#touchmarkdiskalmostfull
  - name: TouchmarkDiskSpaceLow
    interval: 1m
    input_series:
      - series: 'touchmark_disk_free_bytes{volume="data",instance="a"}'
        values: 11+0x75 9+0x14
      - series: 'touchmark_disk_size_bytes{volume="data",instance="a"}'
        values: 100+0x90
    alert_rule_test:
      - { alertname: TouchmarkDiskSpaceLow, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkDiskSpaceLow
        eval_time: 90m
        exp_alerts:
          - exp_labels: { volume: "data", instance: "a", severity: "warning" }
            exp_annotations:
              summary: "The data disk of a has 9% free"
              runbook: docs/guide/runbook.md#touchmarkdiskspacelow
  - name: TouchmarkDiskFillingUp
    interval: 1m
    input_series:
      - series: 'touchmark_disk_days_until_full{volume="data",instance="a"}'
        values: 15+0x75 13+0x64
    alert_rule_test:
      - { alertname: TouchmarkDiskFillingUp, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkDiskFillingUp
        eval_time: 140m
        exp_alerts:
          - exp_labels: { volume: "data", instance: "a", severity: "warning" }
            exp_annotations:
              summary: "The data disk of a will be full in 13 days"
              runbook: docs/guide/runbook.md#touchmarkdiskfillingup
  - name: TouchmarkDiskInodesLow
    interval: 1m
    input_series:
      - series: 'touchmark_disk_free_inodes{volume="data",instance="a"}'
        values: 10000+0x75 9000+0x14
    alert_rule_test:
      - { alertname: TouchmarkDiskInodesLow, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkDiskInodesLow
        eval_time: 90m
        exp_alerts:
          - exp_labels: { volume: "data", instance: "a", severity: "warning" }
            exp_annotations:
              summary: "The data disk of a has 9000 free inodes"
              runbook: docs/guide/runbook.md#touchmarkdiskinodeslow
  - name: TouchmarkCertificateExpiring
    interval: 1m
    input_series:
      - series: 'touchmark_certificate_expiry_timestamp_seconds{listener="api",instance="a"}'
        values: 1214400+0x90
    alert_rule_test:
      - { alertname: TouchmarkCertificateExpiring, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkCertificateExpiring
        eval_time: 90m
        exp_alerts:
          - exp_labels: { listener: "api", instance: "a", severity: "warning" }
            exp_annotations:
              summary: "The api certificate of a expires within 14 days, or has expired"
              runbook: docs/guide/runbook.md#touchmarkcertificateexpiring
  - name: TouchmarkBackupOld
    interval: 1m
    input_series:
      - series: 'touchmark_last_backup_timestamp_seconds{instance="a"}'
        values: 60+0x2890
      - series: 'touchmark_last_backup_timestamp_seconds{instance="never-backed-up"}'
        values: 0+0x2890
    alert_rule_test:
      - { alertname: TouchmarkBackupOld, eval_time: 2880m, exp_alerts: [] }
      - alertname: TouchmarkBackupOld
        eval_time: 2890m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "warning" }
            exp_annotations:
              summary: "The latest backup of a is more than two days old"
              runbook: docs/guide/runbook.md#touchmarkbackupold
  - name: TouchmarkBackupMissing
    interval: 1m
    input_series:
      - series: 'touchmark_last_backup_timestamp_seconds{instance="a"}'
        values: 0+0x1440
      - series: 'touchmark_last_backup_timestamp_seconds{instance="backed-up"}'
        values: 60+0x1440
    alert_rule_test:
      - { alertname: TouchmarkBackupMissing, eval_time: 1430m, exp_alerts: [] }
      - alertname: TouchmarkBackupMissing
        eval_time: 1440m
        exp_alerts:
          - exp_labels: { instance: "a", severity: "warning" }
            exp_annotations:
              summary: "a has never been backed up"
              runbook: docs/guide/runbook.md#touchmarkbackupmissing
  - name: TouchmarkChannelAnchorOld
    interval: 1m
    input_series:
      - series: 'touchmark_channel_anchor_age_seconds{channel="chan1",name="supply",instance="a"}'
        values: 400+0x75 600+0x14
      - series: 'touchmark_channel_anchor_timeout_seconds{channel="chan1",name="supply",instance="a"}'
        values: 1000+0x90
    alert_rule_test:
      - { alertname: TouchmarkChannelAnchorOld, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkChannelAnchorOld
        eval_time: 90m
        exp_alerts:
          - exp_labels: { channel: "chan1", name: "supply", instance: "a", severity: "warning" }
            exp_annotations:
              summary: "Half of the anchor timeout of channel supply has passed on a. Check its validators and relayer."
              runbook: docs/guide/runbook.md#touchmarkchannelanchorold
  - name: TouchmarkChannelClosing
    interval: 1m
    input_series:
      - series: 'touchmark_channel_status{channel="chan1",name="supply",status="CLOSING",instance="a"}'
        values: _x76 1+0x4
      - series: 'touchmark_relay_channel_closing{channel="supply",instance="a"}'
        values: 0+0x80
    alert_rule_test:
      - { alertname: TouchmarkChannelClosing, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkChannelClosing
        eval_time: 80m
        exp_alerts:
          - exp_labels:
              { channel: "chan1", name: "supply", status: "CLOSING", instance: "a", severity: "critical" }
            exp_annotations:
              summary: "A member has requested the closure of channel chan1. Anchor a recent block to cancel the request."
              runbook: docs/guide/runbook.md#touchmarkchannelclosing
  - name: TouchmarkChannelTransferStuck
    interval: 1m
    input_series:
      - series: 'touchmark_channel_oldest_pending_transfer_age_seconds{channel="chan1",name="supply",instance="a"}'
        values: 600+0x75 660+0x14
    alert_rule_test:
      - { alertname: TouchmarkChannelTransferStuck, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkChannelTransferStuck
        eval_time: 90m
        exp_alerts:
          - exp_labels: { channel: "chan1", name: "supply", instance: "a", severity: "warning" }
            exp_annotations:
              summary: "A transfer of channel supply has been pending for 11m 0s. Check the relayer."
              runbook: docs/guide/runbook.md#touchmarkchanneltransferstuck
  - name: TouchmarkChannelTransferOverdue
    interval: 1m
    input_series:
      - series: 'touchmark_channel_overdue_transfers{channel="chan1",name="supply",instance="a"}'
        values: 0+0x75 2+0x14
    alert_rule_test:
      - { alertname: TouchmarkChannelTransferOverdue, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkChannelTransferOverdue
        eval_time: 90m
        exp_alerts:
          - exp_labels: { channel: "chan1", name: "supply", instance: "a", severity: "warning" }
            exp_annotations:
              summary: "2 transfers of channel supply are past their deadline and have not been refunded"
              runbook: docs/guide/runbook.md#touchmarkchanneltransferoverdue
  - name: TouchmarkRelayerDown
    interval: 1m
    input_series:
      - series: 'up{job="touchmark-relay",instance="a"}'
        values: 1+0x75 0+0x14
    alert_rule_test:
      - { alertname: TouchmarkRelayerDown, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkRelayerDown
        eval_time: 90m
        exp_alerts:
          - exp_labels: { job: "touchmark-relay", instance: "a", severity: "warning" }
            exp_annotations:
              summary: "The relayer at a is not responding"
              runbook: docs/guide/runbook.md#touchmarkrelayerdown
  - name: TouchmarkRelayerFailing
    interval: 1m
    input_series:
      - series: 'touchmark_relay_last_success_timestamp_seconds{channel="supply",instance="a"}'
        values: 0+60x75 4500+0x24
    alert_rule_test:
      - { alertname: TouchmarkRelayerFailing, eval_time: 70m, exp_alerts: [] }
      - alertname: TouchmarkRelayerFailing
        eval_time: 100m
        exp_alerts:
          - exp_labels: { channel: "supply", instance: "a", severity: "warning" }
            exp_annotations:
              summary: "The relayer of channel supply has not completed a round for 5 minutes. See its output."
              runbook: docs/guide/runbook.md#touchmarkrelayerfailing
