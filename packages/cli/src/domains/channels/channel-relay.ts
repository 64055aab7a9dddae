/** Runs a channel's relayer. */

import { timeToText } from "@touchmark/client/text";
import { Duration, MILLISECOND, MINUTE } from "@touchmark/core";
import { acceptsClaims } from "@touchmark/state";
import {
  CHAIN_NAMES,
  type ChainName,
  isFailure,
  Relayer,
  type RelayRound,
} from "@touchmark/tasks/internal/channels";
import { command } from "../../session/command.ts";
import { ignoreHangUp } from "../../session/hang-up.ts";
import { type Invocation, withInvocation } from "../../session/invocation.ts";
import { runService } from "../../session/launcher.ts";
import { savedChannelId } from "../../session/saved-genesis.ts";
import { CliError, EXIT } from "../../terminal/errors.ts";
import { parseDuration, parseInteger } from "../../terminal/flags.ts";
import { onMainChain } from "./find-channel.ts";
import { RelayMetrics } from "./relay-metrics.ts";

const INTERVAL_MIN = Duration.of(100n * MILLISECOND);
const PORT_MAX = 65_535;
/** A problem that lasts is logged again after this long. */
const REPEAT_MS = 5 * 60_000;
/** Ends --once while new transfers keep arriving. */
const ONCE_ROUNDS_MAX = 50;
const CHAIN_LABELS: Readonly<Record<ChainName, string>> = { main: "main chain", channel: "channel" };

const DETAILS = `The relayer carries proofs between the main chain and a channel. It anchors blocks and validator set changes, delivers and refunds transfers, and reports forks. At least one member must keep it running, or the channel can be closed after its anchor timeout. After a closure, it claims the balances, for which it needs --channel-api-key-file.

It cannot move money by itself, stores nothing, and can be stopped at any time. Several can run at once. To run it without your main key, grant one session key on both chains:

  OPS=channel.anchor,channel.receive,channel.acknowledge,channel.refund,channel.reportFork,channel.confirmClosure,channel.claim
  touchmark participant session create relayer --allow $OPS --read --expires 90d
  touchmark participant session create relayer --allow $OPS --read --expires 90d --channel supply`;

interface RelayFlags {
  readonly as?: string;
  readonly channelApiKeyFile?: string;
  readonly once?: true;
  readonly interval: string;
  readonly metricsPort?: string;
  readonly metricsHost: string;
}

class RelayLog {
  private readonly cli: Invocation;
  private readonly loggedAt = new Map<string, number>();
  private failing: readonly ChainName[] = [];

  constructor(cli: Invocation) {
    this.cli = cli;
  }

  line(level: "info" | "warn", chain: ChainName | undefined, message: string): void {
    const where = chain === undefined ? "" : `${CHAIN_LABELS[chain]}: `;
    this.cli.out.log({ level, chain, message }, `${level}  ${where}${message}`);
  }

  round({ state, executed, problems }: RelayRound): void {
    const closesAt = state.main?.record.value.closesAt;
    if (closesAt !== undefined) {
      this.warn("main", `the channel closes at ${timeToText(closesAt)} unless a recent block is anchored`);
    }
    for (const { to, description } of executed) this.line("info", to, `${description}: done`);
    for (const { chain, message } of problems) this.warn(chain, message);
    const failing = CHAIN_NAMES.filter((chain) => problems.some((it) => isFailure(it) && it.chain === chain));
    for (const chain of this.failing.filter((it) => !failing.includes(it))) {
      this.line("info", chain, "recovered");
      this.loggedAt.clear();
    }
    this.failing = failing;
  }

  private warn(chain: ChainName | undefined, message: string): void {
    for (const [key, at] of this.loggedAt) if (Date.now() - at > REPEAT_MS) this.loggedAt.delete(key);
    if (this.loggedAt.has(`${chain} ${message}`)) return;
    this.loggedAt.set(`${chain} ${message}`, Date.now());
    this.line("warn", chain, message);
  }
}

async function relayOnce(relayer: Relayer, log: RelayLog): Promise<void> {
  for (let count = 1; ; count++) {
    const round = await relayer.round();
    log.round(round);
    if (round.executed.length + round.superseded > 0 && count < ONCE_ROUNDS_MAX) continue;
    const failure = round.problems.find(isFailure);
    if (failure !== undefined) {
      throw new CliError(
        "RELAY_FAILED",
        EXIT.unreachable,
        failure.message,
        "Check that the nodes of both chains are running, and that both know your key.",
      );
    }
    const [deposits, withdrawals] = CHAIN_NAMES.map((it) => round.state[it]?.pending.length);
    return log.line(
      "info",
      undefined,
      `finished; pending deposits: ${deposits}, withdrawals: ${withdrawals}`,
    );
  }
}

async function relayUntilStopped(
  cli: Invocation,
  relayer: Relayer,
  intervalMs: number,
  observe: (round: RelayRound) => void,
) {
  const { client } = cli;
  try {
    for (;;) {
      const round = await relayer.round();
      observe(round);
      const { main, channel } = round.state;
      const mayClaim = main?.record.value.closure === undefined || acceptsClaims(main.record.value);
      if (channel?.link.isClosed && channel.pending.length === 0 && !mayClaim) return;
      // A delivery is followed by its acknowledgement at once.
      if (round.executed.length === 0) await client.sleep(intervalMs);
    }
  } catch (error) {
    if (!client.signal.aborted) throw error;
  }
}

async function relay(main: Invocation, channel: Invocation, name: string, flags: RelayFlags): Promise<void> {
  const interval = parseDuration("--interval", flags.interval, INTERVAL_MIN, Duration.of(MINUTE));
  const port = flags.metricsPort && parseInteger("--metrics-port", flags.metricsPort, 1, PORT_MAX);
  // Nobody is there to type a passphrase later.
  await main.client.signer();
  await channel.client.signer();
  const clients = { main: main.client, channel: channel.client };
  const relayer = Relayer.connect(clients, savedChannelId(main.session, name), { claims: true });
  const log = new RelayLog(main);
  if (flags.once) return await relayOnce(relayer, log);
  if (flags.channelApiKeyFile === undefined) {
    log.line(
      "warn",
      undefined,
      "pass --channel-api-key-file, so that balances can be claimed after a closure",
    );
  }
  const metrics = new RelayMetrics(name);
  const stopMetrics = port ? await metrics.serve(flags.metricsHost, port) : undefined;
  log.line(
    "info",
    undefined,
    `relaying channel ${name} between ${clients.main.api.url} and ${clients.channel.api.url}`,
  );
  try {
    // A relayer always runs the newest program, so an upgrade only causes a warning.
    await runService(main.session, Object.values(clients), () =>
      relayUntilStopped(main, relayer, Number(interval / MILLISECOND), (round) => {
        log.round(round);
        metrics.observe(round);
      }),
    );
  } finally {
    stopMetrics?.();
  }
  const isStopped = main.client.signal.aborted;
  log.line("info", undefined, isStopped ? "stopped" : "the channel is closed, and nothing is left to relay");
}

export const addChannelRelayCommands = onMainChain(
  command("channel relay <channel>", {
    summary: "Keep a channel anchored, and deliver its deposits and withdrawals",
    details: DETAILS,
    examples: ["channel relay supply --as mia", "channel relay supply --once --as mia"],
    flags: [
      ["--once", "Exit when nothing more can be done now"],
      ["--interval <duration>", "How often to look for work", "2s"],
      ["--metrics-port <port>", "Serve Prometheus metrics at /metrics on this port"],
      ["--metrics-host <address>", "The address on which the metrics are served", "127.0.0.1"],
      ["--channel-api-key-file <file>", "An API key of your channel node, to read the balances"],
      ["--as <key>", "A member's key or session key (env: TOUCHMARK_AS)"],
    ],
  }).onSession((session, name: string, flags: RelayFlags) => {
    ignoreHangUp(session);
    // An invocation would read --once as an idempotency key.
    const { once: _, ...shared } = flags;
    return withInvocation(session, shared, (main) =>
      withInvocation(session.on(name).withApiKeyFile(flags.channelApiKeyFile), shared, (channel) =>
        relay(main, channel, name, flags),
      ),
    );
  }),
);
