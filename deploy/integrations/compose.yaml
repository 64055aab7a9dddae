# An integration server behind nginx, on a Linux host. Build the image from deploy/Dockerfile, edit nginx.conf, and put
# genesis.json into /var/lib/touchmark-integrations. User 10001 must own that directory and the passphrase file. Then:
#
#   export TOUCHMARK_NODE=https://api.example.com COMPOSE_FILE=deploy/integrations/compose.yaml
#   docker compose run --rm -T server integrations request COMPANY > server.json
#   docker compose up --detach    # after the company has appointed the server
#
# Both containers use the host's network. The server's two ports stay on loopback, and nginx publishes the public one.
name: touchmark-integrations

services:
  server:
    image: touchmark
    pull_policy: never
    entrypoint:
      [/usr/bin/tini, --, touchmark, --trust, genesis.json, --passphrase-file, /run/secrets/passphrase]
    command: [integrations, serve]
    working_dir: /var/lib/touchmark-integrations
    environment:
      TOUCHMARK_HOME: /var/lib/touchmark-integrations
      TOUCHMARK_NODE: ${TOUCHMARK_NODE:?set it to the address of a node}
      # If the node's certificate is from a private authority, copy that authority's certificate into
      # /var/lib/touchmark-integrations, and set CA_FILE to the copy's path.
      NODE_EXTRA_CA_CERTS: ${CA_FILE:-}
    # integrations.yaml has absolute paths, so the directory must have the same path on the host and in the container.
    volumes: ["/var/lib/touchmark-integrations:/var/lib/touchmark-integrations"]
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
