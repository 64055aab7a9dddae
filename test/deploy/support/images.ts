/** The third-party images, and what the tests use where no registry is reachable. */
export const BASE_IMAGE = "debian:bookworm-slim";
export const PAUSE_IMAGE = "registry.k8s.io/pause:3.10";

const SLEEP = 'ENTRYPOINT ["sh", "-c", "trap exit TERM; sleep infinity & wait"]';

/** The Dockerfile of each substitute after its FROM line. It copies from the root file system `server`. */
export const SUBSTITUTES = {
  "prom/prometheus:v3.5.0": `COPY usr/bin/prometheus /usr/bin/
    ENTRYPOINT ["prometheus", "--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]`,
  "nginx:1.28": `COPY usr/sbin/nginx /usr/sbin/
    COPY usr/lib/x86_64-linux-gnu/libssl.so.3 usr/lib/x86_64-linux-gnu/libcrypto.so.3 /usr/lib/x86_64-linux-gnu/
    COPY etc/nginx/nginx.conf etc/nginx/mime.types /etc/nginx/
    RUN mkdir /var/lib/nginx /var/log/nginx
    ENTRYPOINT ["nginx", "-g", "daemon off;"]`,
  // Debian has no Grafana.
  "grafana/grafana:12.1.0": SLEEP,
  [PAUSE_IMAGE]: SLEEP,
};

export type ImageName = keyof typeof SUBSTITUTES;
