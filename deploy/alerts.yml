# Prometheus alerting rules. List this file under rule_files.
groups:
  - name: touchmark
    rules:
      - alert: TouchmarkDown
        expr: up{job="touchmark"} == 0
        for: 2m
        annotations:
          summary: "{{ $labels.instance }} is not responding"
      - alert: TouchmarkHalted
        expr: touchmark_halted == 1
        annotations:
          summary: "{{ $labels.instance }} has halted. See its log for the reason."
      - alert: TouchmarkDataDamaged
        expr: touchmark_damaged_reads_total > 0
        annotations:
          summary: "{{ $labels.instance }} has damaged data. Stop it and run `touchmark-node repair`."
      - alert: TouchmarkHandlerFault
        expr: increase(touchmark_handler_faults_total[1h]) > 0
        annotations:
          summary: "An operation or timer hit a bug on {{ $labels.instance }}. See its log and docs/guide/handler-faults.md."
      - alert: TouchmarkTimersParked
        expr: touchmark_parked_timers > 0
        annotations:
          summary: "{{ $value }} timers are parked and may hold money. Run `touchmark governance timer list`."
      - alert: TouchmarkBehind
        expr: touchmark_height{stage="network"} - on (instance) touchmark_height{stage="final"} > 500
        for: 10m
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} heights behind the network"
      - alert: TouchmarkNoPeers
        expr: touchmark_peers == 0
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} has no peers"
      - alert: TouchmarkUpgradeRequired
        expr: touchmark_upgrade_height > 0
        annotations:
          summary: "{{ $labels.instance }} must be upgraded before height {{ $value }}"
      - alert: TouchmarkClockSkew
        expr: abs(touchmark_clock_offset_seconds) > 0.05
        for: 10m
        annotations:
          summary: "The clocks of {{ $labels.instance }} and validator {{ $labels.validator }} are {{ $value }} s apart"
      - alert: TouchmarkClockNotConfirmed
        expr: touchmark_clock_fault == 1
        for: 1m
        annotations:
          summary: "The validators do not confirm the clock of {{ $labels.instance }}. `touchmark chain status` names the clock to correct."
      - alert: TouchmarkLaneInFuture
        expr: touchmark_future_lanes > 0
        annotations:
          summary: "A validator's lane is in the future, and its key must be replaced. See the log of {{ $labels.instance }}."
      - alert: TouchmarkFileStoreFailing
        expr: increase(touchmark_file_store_errors_total[10m]) > 0
        annotations:
          summary: "{{ $labels.instance }} cannot read or write files. See its log for the reason."
  # A main-chain node reports every channel. To watch only yours, add a matcher such as {channel="chan1…"}.
  - name: touchmark-channels
    rules:
      - alert: TouchmarkChannelAnchorOld
        expr: touchmark_channel_anchor_age_seconds > touchmark_channel_anchor_timeout_seconds / 2
        for: 2m
        annotations:
          summary: "Half of the anchor timeout of channel {{ $labels.name }} has passed on {{ $labels.instance }}. Check its validators and relayer."
      - alert: TouchmarkChannelNotAnchored
        expr: touchmark_relay_anchor_age_seconds{chain="main"} > ignoring (chain) touchmark_relay_anchor_timeout_seconds / 2
        for: 2m
        annotations:
          summary: "The main chain has no recent block of channel {{ $labels.channel }}. See the relayer's output."
      - alert: TouchmarkChannelClosing
        expr: touchmark_channel_status{status="CLOSING"} == 1 or touchmark_relay_channel_closing == 1
        annotations:
          summary: "A member has requested the closure of channel {{ $labels.channel }}. Anchor a recent block to cancel the request."
      - alert: TouchmarkChannelTransferStuck
        expr: touchmark_channel_oldest_pending_transfer_age_seconds > 600
        for: 2m
        annotations:
          summary: "A transfer of channel {{ $labels.name }} has been pending for {{ $value | humanizeDuration }}. Check the relayer."
      - alert: TouchmarkChannelTransferOverdue
        expr: touchmark_channel_overdue_transfers > 0
        for: 10m
        annotations:
          summary: "{{ $value }} transfers of channel {{ $labels.name }} are past their deadline and have not been refunded"
      - alert: TouchmarkRelayerDown
        expr: up{job="touchmark-relay"} == 0
        for: 2m
        annotations:
          summary: "The relayer at {{ $labels.instance }} is not responding"
      - alert: TouchmarkRelayerFailing
        expr: time() - touchmark_relay_last_success_timestamp_seconds > 300
        for: 2m
        annotations:
          summary: "The relayer of channel {{ $labels.channel }} has not completed a round for 5 minutes. See its output."
