# An integration server behind nginx, on a Linux host. Build the image from deploy/Dockerfile, edit nginx.conf, and run:
#
#   TOUCHMARK_NODE=https://api.example.com docker compose --file deploy/integrations/compose.yaml up --detach
#
# Both containers use the host's network. The server's two ports stay on loopback, and nginx publishes the public one.
name: touchmark-integrations

services:
  server:
    image: touchmark
    pull_policy: never
    entrypoint: [/usr/bin/tini, --, touchmark]
    command: [integrations, serve, --trust, genesis.json, --passphrase-file, /run/secrets/passphrase]
    environment:
      TOUCHMARK_HOME: /var/lib/touchmark
      TOUCHMARK_NODE: ${TOUCHMARK_NODE:?set it to the address of a node}
    # The directory holds integrations.yaml, genesis.json and the server's key. User 10001 must own it and the passphrase.
    volumes: ["/var/lib/touchmark-integrations:/var/lib/touchmark"]
    secrets: [passphrase]
    network_mode: host
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits: { nofile: 65536 }
    # The image's health check is for a node.
    healthcheck: { disable: true }
    restart: unless-stopped

  proxy:
    image: nginx:1.28
    network_mode: host
    volumes:
      - ./nginx.conf:/etc/nginx/conf.d/default.conf:ro
      - /etc/ssl/touchmark:/etc/ssl/touchmark:ro
    restart: unless-stopped

secrets:
  passphrase: { file: /etc/touchmark/integrations-passphrase }
