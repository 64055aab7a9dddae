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
      - alert: TouchmarkFileStoreFailing
        expr: increase(touchmark_file_store_errors_total[10m]) > 0
        annotations:
          summary: "{{ $labels.instance }} cannot read or write files. See its log for the reason."
