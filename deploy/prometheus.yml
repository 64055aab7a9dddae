# Prometheus scrape configuration. Add the metrics address of each node to targets.
# If a target is a host name, list that name in the node's api.hosts.
global:
  evaluation_interval: 10s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: touchmark
    scrape_interval: 10s
    static_configs:
      - targets: ["127.0.0.1:7703"]
  # For a channel, add its node above, and the port from `touchmark channel relay --metrics-port` here.
  - job_name: touchmark-relay
    scrape_interval: 10s
    static_configs:
      - targets: []
