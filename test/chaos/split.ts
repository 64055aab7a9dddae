/** Splits the validators of the main chain under load, and follows docs/guide/split-recovery.md. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { op } from "@touchmark/client";
import { Amount } from "@touchmark/core";
import { bundleOf, NODE_SOURCE, SPLITTING_AMOUNT } from "../e2e/faults/support/next-release.ts";
import type { Clients } from "./clients.ts";
import { CURRENCY } from "./genesis.ts";
import type { FaultRecord } from "./history.ts";
import type { Host } from "./host.ts";
import type { Network } from "./network.ts";
import { describeSplit, specialNodeOf } from "./plan.ts";

export async function splitAndRecover(network: Network, clients: Clients): Promise<void> {
  const faulty = network.plan.splitting.map((it) => network.host(it));
  if (faulty.length === 0) return;

  const description = describeSplit(network.plan);
  const record: FaultRecord = { kind: "split", description, startedAt: Date.now() };
  network.history.faults.push(record);
  network.log(description);

  await installFaultyProgram(network, clients, faulty);

  // The payment becomes final only after the rollback.
  const [endedAt] = await Promise.all([rollBackAfterHalt(network), paySplittingAmount(network, clients)]);
  record.endedAt = endedAt;

  await clients.probe("main");
  record.needsRestart = true;
  record.recoveryMs = Date.now() - endedAt;
  network.log(`split ended, and a new block was final after ${record.recoveryMs} ms`);
}

/** Only the running processes have the faulty program, so each host's next start abandons it. */
async function installFaultyProgram(network: Network, clients: Clients, hosts: readonly Host[]) {
  const faulty = await bundleOf("splitsAtPayment", specialNodeOf(network.plan) ?? NODE_SOURCE, "/run");

  for (const host of hosts) {
    const { program } = host;
    await host.stop("SIGTERM");
    host.program = faulty;
    host.start();
    host.program = program;
    await network.untilReady([host], clients.heights.main);
  }
  await clients.probe("main");
}

async function paySplittingAmount(network: Network, clients: Clients): Promise<void> {
  const { accounts, idOf } = network.genesis.main;
  const [from = "", to = ""] = accounts;
  const amount = Amount.of(SPLITTING_AMOUNT);

  const ops = [op("pay.transfer", { to: idOf(to), currency: CURRENCY, amount })];
  await clients.run({ chain: "main", signer: from, ops, effect: { kind: "pay", from, to, amount } });
}

/** Returns the time at which the validators were started again. */
async function rollBackAfterHalt(network: Network): Promise<number> {
  const validators = network.validators("main");
  await network.until("a halt", () => validators.some((it) => it.log.includes("State divergence")));
  network.log("the validators have split");

  await Promise.all(validators.map((it) => it.stop("SIGTERM")));
  for (const { name, program, home } of validators) {
    const { stdout } = await promisify(execFile)(process.execPath, [program, "rollback", "--home", home]);
    network.log(`${name} rolled back: ${stdout.trim()}`);
  }
  for (const host of validators) host.start();
  return Date.now();
}
