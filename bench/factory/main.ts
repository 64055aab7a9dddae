/** `pnpm bench factory`: starts four validators in members mode, and runs the phases on them. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import {
  Actors,
  createDevnet,
  FACTORY_ALLOWANCE,
  grantFactoryAllowance,
  listedParticipants,
  NodeProcesses,
  nodeInitialiser,
  setUp,
} from "@touchmark/devnet";
import { claimPorts } from "../../test/support/ports.ts";
import { NODES } from "../net/load.ts";
import { makeDirectory } from "../temporary.ts";
import { FactoryRun, FULL_SIZE, SMALL_SIZE } from "./phases.ts";

const NODE_BINARY = join(import.meta.dirname, "../../scripts/touchmark-node.ts");
const FLAGS = { tiny: { type: "boolean" }, keep: { type: "string" } } as const;

interface FactoryOptions {
  readonly tiny?: boolean;
  readonly keep?: string;
}

export function parseFactoryOptions(args: readonly string[]): FactoryOptions {
  const { values } = parseArgs({ args: [...args], options: FLAGS });
  if (values.keep !== undefined && existsSync(values.keep))
    throw new Error(`${values.keep} already exists. Choose a new directory for --keep.`);
  return values;
}

/** Returns whether every target was met. */
export async function runFactory({ tiny, keep }: FactoryOptions): Promise<boolean> {
  const directory = keep === undefined ? makeDirectory() : resolve(keep);
  const validators = tiny ? 1 : NODES;
  const stop = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => stop.abort());
  const host = { env: process.env, nodeBinary: NODE_BINARY, interrupted: stop.signal };
  const allowance = Object.entries(FACTORY_ALLOWANCE);
  const devnet = await createDevnet(
    { directory, validators, portBase: await claimPorts(), access: "members" },
    nodeInitialiser(host),
  );
  const nodes = new NodeProcesses(host, devnet);
  try {
    await nodes.waitUntilHealthy(stop.signal);
    const actors = new Actors(devnet, AbortSignal.any([stop.signal, nodes.failed]));
    await setUp(actors);
    // Besides the three companies, the senders of the baseline's transfers need the storage budget.
    await Promise.all(listedParticipants(0).map(({ name }) => grantFactoryAllowance(actors, name)));
    console.log(
      `${validators === 1 ? "One validator" : `${validators} validators`} in members mode, with ${allowance.map((it) => it.join("=")).join(", ")}`,
    );
    const run = await FactoryRun.connect(actors, tiny ? SMALL_SIZE : FULL_SIZE);
    return await run.runPhases();
  } finally {
    await nodes.stop();
    if (keep !== undefined)
      console.log(`To start this network again: pnpm touchmark devnet --home ${directory}`);
  }
}
