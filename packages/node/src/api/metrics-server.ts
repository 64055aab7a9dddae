import type { IncomingMessage, ServerResponse } from "node:http";
import type { Metrics } from "../telemetry/metrics.ts";
import { HttpServer } from "./http.ts";
import type { ApiLimits } from "./limits.ts";
import type { ListenAddress, NodeLink, NodeStatus } from "./node-link.ts";
import { Problem, problemText } from "./problems.ts";

export interface MetricsServerOptions {
  readonly listen: ListenAddress;
  readonly link: NodeLink;
  /** The metrics of the API thread. */
  readonly metrics: Metrics;
  readonly limits: ApiLimits;
}

interface Page {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

const METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";
const PLAIN = "text/plain; charset=utf-8";

function statusPage(isOk: boolean, text: string): Page {
  return { status: isOk ? 200 : 503, type: PLAIN, text: `${text}\n` };
}

/** P-2: Consensus works on up to this many heights at once, so a node that lags by no more is caught up. */
const LAG_MAX = 4;

/** A node is not ready if it is an isolated validator, or if it lags and would serve stale data. */
function readiness({ halted, isValidator, validators, peers, finalHeight, networkHeight }: NodeStatus): Page {
  if (halted !== undefined) return statusPage(false, `halted: ${halted}`);
  if (isValidator && validators > 1 && peers === 0) return statusPage(false, "no validator is connected");
  if (networkHeight === undefined) return statusPage(false, "too few validators have reported their height");
  return finalHeight + LAG_MAX < networkHeight
    ? statusPage(false, `behind: height ${finalHeight} of ${networkHeight}`)
    : statusPage(true, "ready");
}

/**
 * N-74: Serves metrics and health checks on a separate port. Every endpoint calls the consensus thread, so a
 * stalled thread shows up as a failure.
 */
export function startMetricsServer(options: MetricsServerOptions): Promise<HttpServer> {
  return HttpServer.listen(
    options.listen,
    options.limits,
    (request, response) => void handle(options, request, response),
  );
}

async function handle(
  { link, metrics }: MetricsServerOptions,
  { url, method }: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  try {
    if (method !== "GET") throw new Problem("METHOD_NOT_ALLOWED", "", { allow: "GET" });
    send(response, await pageAt(url ?? "", link, metrics));
  } catch (error) {
    const problem = error instanceof Problem ? error : new Problem("INTERNAL");
    const page = { status: problem.status, type: "application/problem+json", text: problemText(problem) };
    send(response, page, problem.headers);
  }
}

async function pageAt(path: string, link: NodeLink, metrics: Metrics): Promise<Page> {
  switch (path) {
    case "/metrics":
      return { status: 200, type: METRICS_TYPE, text: `${await link.metrics()}${await metrics.toText()}` };
    case "/health": {
      const { halted } = await link.status();
      return halted === undefined ? statusPage(true, "ok") : statusPage(false, `halted: ${halted}`);
    }
    case "/ready":
      return readiness(await link.status());
    default:
      throw new Problem("ROUTE_NOT_FOUND", path);
  }
}

function send(
  response: ServerResponse,
  { status, type, text }: Page,
  headers: Readonly<Record<string, string>> = {},
): void {
  const length = Buffer.byteLength(text);
  response.writeHead(status, { ...headers, "content-type": type, "content-length": length });
  response.end(text);
}
