/** `pnpm bench sync`: a rotation of the ledger secret and a state sync, on a large state and under steady load. */
import { copyFileSync, cpSync } from "node:fs";
import { getOverview } from "@touchmark/api";
import { defaultParams } from "@touchmark/consensus";
import { assert } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import type { TestNetwork } from "../../test/support/network.ts";
import { makeUnit, passportAt } from "../../test/support/network-unit.ts";
import { Accounts, SMALL_STATE } from "../block/accounts.ts";
import {
  type Bench,
  type Context,
  type FigureKind,
  type Measured,
  measureIfWanted,
  namesOf,
} from "../figure.ts";
import { Load } from "../net/load.ts";
import { sendSteadily } from "../net/outage.ts";
import { metricsOf, viewChangesKind, withViewChanges } from "../net/view-changes.ts";
import { until } from "../until.ts";

const ENTRIES = 5_000_000;
/** Five indexes that scan the state would take most of a small host. */
const FLAGS = ["--storage-archive", "false", "--index-enabled", "false", "--p2p-max-followers", "1"];
const POLL_MS = 1_000;
/** The new node has caught up when it is at most this many heights behind. */
const LAG_MAX = 10;

/** Returns the milliseconds until the condition holds. There is no timeout, but an error in a node's log throws. */
async function timeUntil(network: TestNetwork, nodes: readonly number[], isDone: () => Promise<boolean>) {
  const startedAt = performance.now();
  while (!(await isDone().catch(() => false))) {
    const errors = nodes.flatMap((it) => network.errorsOf(it));
    assert(errors.length === 0, errors.join("\n"));
    await until(performance.now() + POLL_MS);
  }
  return performance.now() - startedAt;
}

function copySecret(network: TestNetwork, to: number): void {
  copyFileSync(homePaths(network.homeOf(0)).secret, homePaths(network.homeOf(to)).secret);
}

async function rotate({ network }: Load): Promise<number> {
  const rotationMs = await timeUntil(network, network.validators, async () => {
    const { secret } = (await network.api(0).call(getOverview)).ledger;
    return secret !== undefined && (await network.heightOf(0)) > secret.from + LAG_MAX;
  });
  process.stderr.write(`The secret changed after ${Math.round(rotationMs)} ms.\n`);
  return rotationMs;
}

/** Y-1: a new node would replay a shorter chain, and its genesis lacks the accounts. */
async function extendChain(load: Load): Promise<void> {
  const { network } = load;
  const { retainedHeights, snapshotEvery } = defaultParams(network.validators.length);
  for (let number = 0; (await network.heightOf(0)) <= retainedHeights + snapshotEvery; number++)
    await load.submitAll([load.transfer(number)], number);
}

async function syncNewNode(load: Load): Promise<number> {
  await extendChain(load);
  const { network } = load;
  const { validators } = network;
  const node = await network.addNode(validators);
  copySecret(network, node);
  network.start(node);
  const isCaughtUp = async () => (await network.heightOf(0)) <= (await network.heightOf(node)) + LAG_MAX;
  const syncMs = await timeUntil(network, [...validators, node], isCaughtUp);
  assert(
    (await passportAt(network, node)).product !== undefined,
    "the oldest passport must verify on the new node",
  );
  return syncMs;
}

async function rotateAndSync(load: Load, buildMs: number, context: Context): Promise<readonly Measured[]> {
  const measure = (phase: (load: Load) => Promise<number>) =>
    withViewChanges(
      () => metricsOf(load),
      async () => [{ value: await phase(load), baseline: buildMs }],
    );

  // The new node syncs the state that the rotation leaves.
  context.progress.step("Rotating the ledger secret");
  const rotation = await measure(rotate);
  return [
    ...rotation,
    ...(await measureIfWanted(context, namesOf(NEW_NODE_KINDS), () => measure(syncNewNode))),
  ];
}

async function run(context: Context) {
  const { isTiny, entries = isTiny ? SMALL_STATE : ENTRIES, validators: nodes, rate } = context;
  context.progress.step(`Building a state of ${entries} entries`);
  let buildMs = 0;
  const prepare = async (created: TestNetwork) => {
    const startedAt = performance.now();
    await new Accounts(entries).writeTo(created.homeOf(0));
    buildMs = performance.now() - startedAt;
    const chainOf = (node: number) => homePaths(created.homeOf(node)).chain;
    for (const it of created.validators.slice(1)) cpSync(chainOf(0), chainOf(it), { recursive: true });
  };
  await using load = await Load.start({ nodes, flags: FLAGS, prepare });
  const { network } = load;
  await makeUnit(network);
  await network.run("secret", "rotate", "--home", network.homeOf(0));
  for (const it of network.validators.slice(1)) copySecret(network, it);
  await Promise.all(network.validators.map((it) => network.kill(it, "SIGTERM")));
  await network.startNodes(network.validators);
  for (const it of network.validators) await load.submit(load.transfer(it), it);
  const done = new AbortController();
  const [measured] = await Promise.all([
    rotateAndSync(load, buildMs, context).finally(() => done.abort()),
    sendSteadily(load, nodes, done.signal, rate),
  ]);
  return measured;
}

function kindsOf(bench: string): readonly FigureKind[] {
  return [
    { bench, unit: "ms", baselineLabel: "building the state directly", isRelative: true },
    // Each step counts its own view changes.
    { ...viewChangesKind(bench), coversAllSteps: false },
  ];
}

const NEW_NODE_KINDS = kindsOf("sync.new-node");

export const syncBench: Bench = {
  isOnce: true,
  kinds: [...kindsOf("sync.rotation"), ...NEW_NODE_KINDS],
  run,
};
