# A test network of four validators, with Prometheus and Grafana. Run it in the unpacked release archive:
#
#   echo DOMAINS=factory > deploy/.env
#   docker compose --file deploy/compose.yaml up --build --wait
#
# The keys are unencrypted, and all ports are published on loopback only. See docs/guide/containers.md.
name: touchmark

x-touchmark: &touchmark
  image: touchmark:local
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # One volume holds all keys and all data, so no key can outlive the record of what it has signed.
  volumes: ["network:/var/lib/touchmark"]

x-validator: &validator
  <<: *touchmark
  depends_on:
    init: { condition: service_completed_successfully }
  restart: unless-stopped
  stop_grace_period: 60s
  ulimits: { nofile: 65536 }
  logging: { driver: local }

services:
  # Creates the genesis and the four homes. On later starts it changes nothing.
  # DOMAINS chooses the optional domains, such as factory or marketplace. Keep its value on later starts.
  init:
    <<: *touchmark
    build: { context: .., dockerfile: deploy/Dockerfile }
    pull_policy: build
    entrypoint: [/usr/bin/tini, --, /opt/touchmark/bin/touchmark]
    command:
      [
        node,
        testnet,
        /var/lib/touchmark/network,
        node-0,
        node-1,
        node-2,
        node-3,
        --domains,
        "${DOMAINS:?choose factory, marketplace, all or none, as in DOMAINS=factory. A vote can add a domain later, but nothing can remove one}",
      ]
    healthcheck: { disable: true }

  node-0:
    <<: *validator
    environment:
      TOUCHMARK_HOME: /var/lib/touchmark/network/node-0
      TOUCHMARK_API_HOSTS: node-0,localhost,127.0.0.1
    ports: ["127.0.0.1:7702:7702"]
  node-1:
    <<: *validator
    environment: { TOUCHMARK_HOME: /var/lib/touchmark/network/node-1 }
  node-2:
    <<: *validator
    environment: { TOUCHMARK_HOME: /var/lib/touchmark/network/node-2 }
  node-3:
    <<: *validator
    environment: { TOUCHMARK_HOME: /var/lib/touchmark/network/node-3 }

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    volumes:
      - ./compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
    ports: ["127.0.0.1:9090:9090"]

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    depends_on: [prometheus]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_AUTH_BASIC_ENABLED: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/touchmark.json
    volumes:
      - ./compose/grafana-datasources.yml:/etc/grafana/provisioning/datasources/touchmark.yml:ro
      - ./compose/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/touchmark.yml:ro
      - ./grafana.json:/etc/grafana/dashboards/touchmark.json:ro
    ports: ["127.0.0.1:3000:3000"]

volumes:
  network:
  prometheus:
