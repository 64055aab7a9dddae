/** `node pause-process.ts REQUEST` runs in the namespace that `pause-sandbox.ts` creates, and prints the result. */
import { execFile, execFileSync } from "node:child_process";
import { networkInterfaces } from "node:os";
import { promisify } from "node:util";
import { assert } from "@touchmark/core";
import { atTurn } from "../figure.ts";
import { PARTIES } from "../net/load.ts";
import { withBalanceCheck } from "./balances.ts";
import { type Heal, pauseAfterKill, pauseAfterPartition } from "./pause.ts";
import type { PauseRequest, PauseResult } from "./pause-sandbox.ts";
import type { Network } from "./run.ts";
import { systemOf } from "./systems.ts";

const TABLE = "inet partition";

async function nft(command: string): Promise<string> {
  return (await promisify(execFile)("nft", [command])).stdout;
}

/** Drops packets where they arrive, because a drop on the way out would be reported to the sender. */
async function dropPackets(ports: readonly number[]): Promise<Heal> {
  const rules = ["sport", "dport"].map((end) => `tcp ${end} { ${ports.join(", ")} } counter drop;`);
  await nft(`table ${TABLE} { chain input { type filter hook input priority 0; ${rules.join(" ")} }; }`);

  return async () => {
    const counters = await nft(`list table ${TABLE}`);
    await nft(`delete table ${TABLE}`);
    return /counter packets [1-9]/.test(counters);
  };
}

async function measure(network: Network, { pause, times, round }: PauseRequest): Promise<PauseResult> {
  const timeouts = await network.readTimeouts();
  if (pause === "pause.leader") return { ms: await pauseAfterKill(network, times), timeouts };

  const partition = { ms: atTurn(times.partitionsMs, round), start: dropPackets };
  return { ms: await pauseAfterPartition(network, times, partition), timeouts };
}

// A new namespace has no interface that is up.
assert(
  Object.keys(networkInterfaces()).length === 0,
  "pause-process.ts changes the firewall, so it must run in its own namespace: use pnpm bench peer",
);
execFileSync("ip", ["link", "set", "lo", "up"]);

const request: PauseRequest = JSON.parse(process.argv[2] ?? "");
const system = systemOf(request.system, { nodes: request.nodes, senders: PARTIES });
const result = await system.withNetwork(undefined, (network) =>
  withBalanceCheck(network, (checked) => measure(checked, request)),
);
console.log(JSON.stringify(result));
