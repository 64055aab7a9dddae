/** Finds and reads the Prometheus metrics of nodes. */
import { nodeFetch } from "@touchmark/client/native";
import { propertiesOf } from "@touchmark/core";
import { PORTS } from "../session/node-address.ts";
import { usageError } from "../terminal/errors.ts";

/** In the order in which a transaction passes them. */
export const NODE_STAGES = ["arrive", "verify", "sight", "cut", "agree", "execute", "durable", "announce"];

const DEFAULT_PORT = 7703;
const SCRAPE_TIMEOUT_MS = 3_000;
const SCRAPE_BYTES_MAX = 1_048_576;
const SOURCES_MAX = 64;
const SERIES = /^touchmark_(\S+) (\S+)$/gm;

/** By the series' name and labels, without the prefix `touchmark_`. */
export type MetricValues = ReadonlyMap<string, number>;

export interface MetricsSource {
  /** Has no credentials, so reports can show it. */
  readonly url: string;
  readonly authorization?: string | undefined;
}

export function parseMetrics(text: string): Map<string, number> {
  const series = [...text.matchAll(SERIES)].map(([, name = "", value]) => [name, Number(value)] as const);
  return new Map(series.filter(([, value]) => Number.isFinite(value)));
}

/** The metrics port has no TLS, and by default follows the API port. */
function defaultSource(api: string): MetricsSource {
  const { hostname, port } = new URL(api);
  const metricsPort = port === "" ? DEFAULT_PORT : Number(port) + PORTS.metrics - PORTS.api;
  return { url: `http://${hostname}:${metricsPort}/metrics` };
}

/** `authorization` is sent only to URLs that the user has named. */
export function metricsSources(
  named: readonly string[] | undefined,
  apis: readonly string[],
  authorization: string | undefined,
): readonly MetricsSource[] {
  if (named === undefined) return apis.map(defaultSource);
  if (named.join() === "none") return [];
  if (named.length > SOURCES_MAX) {
    throw usageError(`more than ${SOURCES_MAX} metrics URLs given`, "Name fewer nodes.");
  }
  return named.map((text, at) => {
    const url = URL.parse(text);
    if (url === null || !/^https?:$/.test(url.protocol) || url.username + url.password !== "") {
      throw usageError(
        `metrics URL ${at + 1} must start with http:// or https://, and have no credentials`,
        "Use a URL such as http://10.0.0.1:7703/metrics. Set TOUCHMARK_METRICS_AUTHORIZATION for a proxy that needs credentials.",
      );
    }
    if (url.pathname === "/") url.pathname = "/metrics";
    return { url: url.href, authorization };
  });
}

function problemOf(status: number, text: string): string {
  if (text.includes("HOST_NOT_ALLOWED")) return "the host name is not in the node's api.hosts";
  if (status === 401 || status === 403) return `HTTP ${status}, check TOUCHMARK_METRICS_AUTHORIZATION`;
  return status === 200 ? "not the metrics of a running node" : `HTTP ${status}`;
}

/** Returns the reason instead if the metrics are unavailable. */
export async function readMetrics({ url, authorization }: MetricsSource): Promise<MetricValues | string> {
  const signal = AbortSignal.timeout(SCRAPE_TIMEOUT_MS);
  try {
    const headers = authorization === undefined ? {} : { authorization };
    const response = await nodeFetch(url, { method: "GET", headers, signal });
    let text = "";
    for await (const chunk of response.chunks?.() ?? []) {
      text += Buffer.from(chunk).toString("latin1");
      if (text.length > SCRAPE_BYTES_MAX) return "the response is too large";
    }
    const values = parseMetrics(text);
    return values.has("cpu_seconds_total") ? values : problemOf(response.status, text);
  } catch (error) {
    if (signal.aborted) return "no response in time";
    const { code } = propertiesOf(propertiesOf(error)["cause"]);
    return `unreachable, ${code ?? "invalid response"}`;
  }
}
