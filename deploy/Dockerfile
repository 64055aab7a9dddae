# The image holds the release archive unchanged. Build it in the unpacked archive:
#
#   docker build --file deploy/Dockerfile --tag touchmark .
#
# See docs/guide/containers.md.
FROM debian:bookworm-slim

RUN apt-get update \
 && apt-get install --yes --no-install-recommends libatomic1 libstdc++6 tini \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --gid 10001 touchmark \
 && useradd --uid 10001 --gid 10001 --home-dir /var/lib/touchmark --no-create-home touchmark \
 && install --directory --owner 10001 --group 10001 --mode 700 /var/lib/touchmark

# Only these paths are copied, so that a key in the build directory cannot end up in the image.
COPY runtime /opt/touchmark/runtime
COPY lib /opt/touchmark/lib
COPY bin /opt/touchmark/bin
COPY previous /opt/touchmark/previous
COPY docs /opt/touchmark/docs
COPY LICENSE THIRD-PARTY-LICENCES.md sbom.cdx.json /opt/touchmark/

ENV PATH=/opt/touchmark/bin:/usr/local/bin:/usr/bin:/bin
ENV HOME=/var/lib/touchmark
# The home is below the volume's root, because `init` and `restore` create it by renaming a directory.
ENV TOUCHMARK_HOME=/var/lib/touchmark/node
# The API stays on loopback until you give it a certificate or a proxy.
ENV TOUCHMARK_P2P_HOST=0.0.0.0
ENV TOUCHMARK_METRICS_HOST=0.0.0.0
ENV TOUCHMARK_METRICS_PORT=7703

# A numeric id lets Kubernetes verify runAsNonRoot.
USER 10001:10001
WORKDIR /var/lib/touchmark
VOLUME /var/lib/touchmark
EXPOSE 7701 7702 7703

# A start that rebuilds the Merkle tree of a large state can take hours. The first success ends the start period.
HEALTHCHECK --interval=10s --timeout=10s --start-period=24h --retries=3 \
  CMD ["/opt/touchmark/runtime/bin/node", "--eval", "fetch('http://127.0.0.1:' + process.env.TOUCHMARK_METRICS_PORT + '/health').then(async (it) => { console.log(await it.text()); process.exit(it.ok ? 0 : 1); })"]

# Process 1 ignores signals that it has no handler for. Under tini, SIGTERM also ends a command such as `verify`.
ENTRYPOINT ["/usr/bin/tini", "--", "/opt/touchmark/bin/touchmark-node"]
CMD ["start"]
