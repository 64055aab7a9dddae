/** The relayer's Prometheus gauges. */
import { createServer } from "node:http";
import { MILLISECOND } from "@touchmark/core";
import {
  CHAIN_NAMES,
  type ChainName,
  isFailure,
  type RelayRound,
  transferNoun,
} from "@touchmark/tasks/internal/channels";
import { usageError } from "../../terminal/errors.ts";

const PREFIX = "touchmark_relay_";
const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

/** A further label, and a value that is undefined until it has been read. */
type Sample = readonly [label: string, value: number | undefined];

function secondsOf(nanos: bigint): number {
  return Number(nanos / MILLISECOND) / 1_000;
}

function ageOf(time: bigint | undefined): number {
  return time === undefined ? 0 : Math.max(0, Math.round(Date.now() / 1_000 - secondsOf(time)));
}

/** Keeps the results of the relayer's rounds, and serves them at /metrics. Ages are computed at each scrape. */
export class RelayMetrics {
  private readonly channel: string;
  /** The last proven state of each chain, so that ages keep growing while a chain is down. */
  private known: RelayRound["state"] = { main: undefined, channel: undefined };
  private latest = this.known;
  private lastSuccess = 0;

  constructor(channel: string) {
    this.channel = channel;
  }

  observe({ state, problems }: RelayRound): void {
    this.latest = state;
    this.known = { main: state.main ?? this.known.main, channel: state.channel ?? this.known.channel };
    if (!problems.some(isFailure)) this.lastSuccess = Math.floor(Date.now() / 1_000);
  }

  /** Resolves to a function that stops the server. */
  serve(host: string, port: number): Promise<() => void> {
    const server = createServer(({ url }, response) => {
      if (url?.split("?")[0] === "/metrics") {
        response.writeHead(200, { "content-type": CONTENT_TYPE }).end(this.render());
      } else {
        response.writeHead(404).end();
      }
    });
    return new Promise((resolve, reject) => {
      server.on("error", (cause) => {
        const advice = "Choose another --metrics-port or --metrics-host.";
        reject(usageError(`cannot serve metrics: ${cause.message}`, advice, cause));
      });
      server.listen(port, host, () => resolve(() => server.close().closeAllConnections()));
    });
  }

  render(): string {
    const { known, latest } = this;
    const record = known.main?.record.value;
    const byChain = (value: (chain: ChainName) => number | undefined) =>
      CHAIN_NAMES.map((it): Sample => [`,chain="${it}"`, value(it)]);
    const byDirection = (value: (from: ChainName) => number | undefined) =>
      CHAIN_NAMES.map((it): Sample => [`,direction="${transferNoun(it)}"`, value(it)]);
    return [
      this.gauge(
        "anchor_age_seconds",
        "Age of the other chain's latest block that this chain has anchored.",
        byChain((it) => known[it] && ageOf(known[it].anchor.time)),
      ),
      this.gauge(
        "anchor_timeout_seconds",
        "Anchor age on the main chain at which closure can be requested.",
        [["", record && secondsOf(record.anchorTimeout)]],
      ),
      this.gauge("channel_closing", "1 while a request to close the channel is in its grace period.", [
        ["", record && Number(record.status === "CLOSING")],
      ]),
      this.gauge(
        "pending_transfers",
        "Transfers that are neither acknowledged nor refunded.",
        byDirection((it) => known[it]?.pending.length),
      ),
      this.gauge(
        "oldest_pending_transfer_age_seconds",
        "Age of the oldest pending transfer, or 0.",
        byDirection((it) => known[it] && ageOf(known[it].oldestSentAt)),
      ),
      this.gauge(
        "chain_up",
        "1 if the last round read a recent state of this chain.",
        byChain((it) => Number(latest[it]?.isFresh === true)),
      ),
      this.gauge("last_success_timestamp_seconds", "Unix time of the last round without a failure, or 0.", [
        ["", this.lastSuccess],
      ]),
    ].join("");
  }

  private gauge(name: string, help: string, samples: readonly Sample[]): string {
    const lines = samples.flatMap(([label, value]) =>
      value === undefined ? [] : [`${PREFIX}${name}{channel="${this.channel}"${label}} ${value}\n`],
    );
    return `# HELP ${PREFIX}${name} ${help}\n# TYPE ${PREFIX}${name} gauge\n${lines.join("")}`;
  }
}
