import type { NodeStatus } from "@touchmark/node/app/node";
import { METRICS_TYPE, type Metrics } from "@touchmark/node/telemetry/metrics";
import type { ApiLimits } from "../limits.ts";
import type { ListenAddress, NodeLink } from "../node-link.ts";
import { HttpServer, type HttpSettings, sendText } from "./http-server.ts";

export interface MetricsServerOptions extends Pick<HttpSettings, "hosts" | "clientTimePercent"> {
  readonly listen: ListenAddress;
  readonly link: NodeLink;
  /** The metrics of the API thread. */
  readonly metrics: Metrics;
  readonly limits: ApiLimits;
  readonly onFailure: (error: unknown) => void;
}

interface Page {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

const PLAIN = "text/plain; charset=utf-8";

function statusPage(isOk: boolean, text: string): Page {
  return { status: isOk ? 200 : 503, type: PLAIN, text: `${text}\n` };
}

function health({ halted }: NodeStatus): Page {
  return halted === undefined ? statusPage(true, "ok") : statusPage(false, `halted: ${halted}`);
}

/** P-2: Consensus works on up to this many heights at once, so a node that lags by no more is caught up. */
const LAG_MAX = 4;

const NO_RECENT_BLOCK = "the network's height is unknown: no peer has confirmed a recent block";

/** A node is not ready if it is an isolated validator, or if it lags and would serve stale data. */
function readiness(status: NodeStatus): Page {
  const { halted, clockFault, isValidator, validators, peers, finalHeight, networkHeight } = status;
  if (halted !== undefined) return statusPage(false, `halted: ${halted}`);
  if (isValidator && validators > 1 && peers === 0) return statusPage(false, "no validator is connected");
  if (clockFault !== undefined) return statusPage(false, `clock not confirmed: ${clockFault}`);
  if (networkHeight === undefined)
    return statusPage(false, isValidator ? "too few validators have reported their height" : NO_RECENT_BLOCK);
  return finalHeight + LAG_MAX < networkHeight
    ? statusPage(false, `behind: height ${finalHeight} of ${networkHeight}`)
    : statusPage(true, "ready");
}

/** N-74: Serves metrics and health checks on a separate port. They fail if the consensus thread stalls. */
export async function startMetricsServer(options: MetricsServerOptions): Promise<HttpServer> {
  const { link, metrics } = options;
  const server = await HttpServer.create(options);
  const serve = (path: string, render: () => Promise<Page>): void => {
    server.app.get(path, async (_, reply) => {
      const { status, type, text } = await render();
      sendText(reply, status, type, text);
    });
  };
  serve("/metrics", async () => {
    return { status: 200, type: METRICS_TYPE, text: `${await link.metrics()}${await metrics.toText()}` };
  });
  serve("/health", async () => health((await link.view()).status));
  serve("/ready", async () => readiness((await link.view()).status));
  await server.listen(options.listen);
  return server;
}
