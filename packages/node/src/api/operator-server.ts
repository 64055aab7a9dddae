import type { IncomingMessage, ServerResponse } from "node:http";
import type { Metrics } from "../telemetry/metrics.ts";
import { HttpServer } from "./http.ts";
import type { ApiLimits } from "./limits.ts";
import type { ListenAddress, NodeLink, NodeStatus } from "./ports.ts";
import { Problem, problemText } from "./problems.ts";

export interface OperatorServerOptions {
  readonly listen: ListenAddress;
  readonly link: NodeLink;
  /** Of the API itself. */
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

function pageOf(isWell: boolean, text: string): Page {
  return { status: isWell ? 200 : 503, type: PLAIN, text: `${text}\n` };
}

/** P-2: as many heights as may be open. Whoever is no further behind takes part. */
const BEHIND_MAX = 4;

/** A validator without any peer of its set can take part in nothing, and who is behind answers with what is old. */
function readiness({ halted, isValidator, validators, peers, finalHeight, toldHeight }: NodeStatus): Page {
  if (halted !== undefined) return pageOf(false, `halted: ${halted}`);
  if (isValidator && validators > 1 && peers === 0) return pageOf(false, "no validator is connected");
  if (toldHeight === undefined) return pageOf(false, "too few validators have said how far they are");
  return finalHeight + BEHIND_MAX < toldHeight
    ? pageOf(false, `behind: height ${finalHeight} of ${toldHeight}`)
    : pageOf(true, "ready");
}

/** N-74: metrics and health, on a port of their own. All of it asks the loop: one that stands still is seen here. */
export class OperatorServer {
  private readonly http: HttpServer;

  private constructor(http: HttpServer) {
    this.http = http;
  }

  static async start(options: OperatorServerOptions): Promise<OperatorServer> {
    const { listen, limits } = options;
    const http = await HttpServer.listen(listen, limits, (request, response) => {
      void answer(options, request, response);
    });
    return new OperatorServer(http);
  }

  get port(): number {
    return this.http.port;
  }

  close(): Promise<void> {
    return this.http.close();
  }
}

async function answer(
  { link, metrics }: OperatorServerOptions,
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
      return { status: 200, type: METRICS_TYPE, text: `${await link.metrics()}${metrics.toText()}` };
    case "/health": {
      const { halted } = await link.status();
      return halted === undefined ? pageOf(true, "well") : pageOf(false, `halted: ${halted}`);
    }
    case "/ready":
      return readiness(await link.status());
    default:
      throw new Problem("ROUTE_UNKNOWN", path);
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
