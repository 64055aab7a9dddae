import { equalBytes } from "@touchmark/core";
import type { NodeStatus } from "@touchmark/node/app/node";
import { describeAbsences, describeStall } from "@touchmark/node/membership/liveness";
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
/** A set up to this size needs every vote, so the chain cannot advance without an isolated validator. */
const UNANIMOUS_VALIDATORS_MAX = 2;

const NO_RECENT_BLOCK = "the network's height is unknown: no peer has confirmed a recent block";

/** Why another node would serve clients better. A stalled chain is no such reason, because all nodes share it. */
function whyNotReady(status: NodeStatus): string | undefined {
  const { halted, clockFault, isValidator, validators, peers, finalHeight, networkHeight, liveness } = status;
  if (halted !== undefined) return `halted: ${halted}`;
  if (liveness.isClockWrong) return `wrong clock: ${clockFault}`;
  if (status.isReplaying) return "recovering from a crash";
  if (finalHeight + LAG_MAX < (networkHeight ?? 0)) {
    return `behind: height ${finalHeight} of ${networkHeight}`;
  }
  if (isValidator && validators > UNANIMOUS_VALIDATORS_MAX && peers === 0) return "no validator is connected";
  if (networkHeight !== undefined || liveness.isWaitingForChain) return undefined;
  return isValidator ? "too few validators have reported their height" : NO_RECENT_BLOCK;
}

function isVoting({ key, liveness }: NodeStatus): boolean {
  return liveness.validators.some((it) => equalBytes(it.key, key) && it.absence === undefined);
}

function whyNotAdvancing(status: NodeStatus): string | undefined {
  const { liveness, isValidator } = status;
  if ((liveness.quorumMargin ?? 0) < 0) return "no quorum";
  const reason = whyNotReady(status) ?? describeStall(liveness);
  return reason ?? (isValidator && !isVoting(status) ? "this validator is not voting" : undefined);
}

/** A validator that does not vote itself cannot see whether the others do, so it never reports that a stop is safe. */
function whyNotSafeToStop(status: NodeStatus): string | undefined {
  const { quorumMargin, validators } = status.liveness;
  if (!status.isValidator && !validators.some((it) => equalBytes(it.key, status.key))) return undefined;
  return (
    whyNotAdvancing(status) ??
    (quorumMargin === 0 ? "the chain would stop without this validator" : undefined)
  );
}

/** N-1003: each probe's path, its text on success, and its reason to fail. */
const PROBES = [
  ["/ready", "ready", whyNotReady],
  ["/consensus", "the chain advances", whyNotAdvancing],
  ["/safe-to-stop", "safe to stop", whyNotSafeToStop],
] as const;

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
  for (const [path, success, whyNot] of PROBES) {
    serve(path, async () => {
      const { status } = await link.view();
      const reason = whyNot(status);
      return statusPage(
        reason === undefined,
        reason === undefined ? success : [reason, ...describeAbsences(status.liveness)].join("\n"),
      );
    });
  }
  await server.listen(options.listen);
  return server;
}
