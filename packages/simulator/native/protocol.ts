import { existsSync } from "node:fs";
import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import { runInNewContext } from "node:vm";
import {
  Committee,
  findElectionDefect,
  findForkDefect,
  isValidatorKey,
  type Rules,
  VALIDATOR_KEY_BYTES,
} from "@touchmark/consensus";
import { Epoch } from "@touchmark/core";
import { Cluster, PROPERTY_NAMES, PROTOCOLS, type Protocol, quietPlan, TOUCHMARK } from "../src/index.ts";
import { UsageError } from "./flags.ts";

const OWN_URL = new URL("./protocol.ts", import.meta.url).href;
const ELECTION_TIMEOUT_MS = 10_000;

/** The fork uses the simulator's own packages and is an ES module, whichever directory it is in. */
async function importFork(path: string) {
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      if (specifier.startsWith("@touchmark/")) return next(specifier, { ...context, parentURL: OWN_URL });
      const resolved = next(specifier, context);
      return resolved.url.endsWith(".ts") ? { ...resolved, format: "module-typescript" } : resolved;
    },
  });
  try {
    return await import(pathToFileURL(path).href);
  } catch (cause) {
    throw new UsageError(`Cannot load ${path}: ${cause}`, { cause });
  } finally {
    hooks.deregister();
  }
}

/** P-20: a run has no real clock, so it would hang in an election that iterates up to the highest view. */
function requireFastElection({ election }: Rules, path: string): void {
  const keys = [1, 2, 3, 4]
    .map((it): Uint8Array => new Uint8Array(VALIDATOR_KEY_BYTES).fill(it))
    .filter(isValidatorKey);
  const sample = () => findElectionDefect(election, new Committee(Epoch.min, keys));
  try {
    runInNewContext("sample()", { sample }, { timeout: ELECTION_TIMEOUT_MS });
  } catch (cause) {
    throw new UsageError(
      `The leader election of ${path} did not return within ${ELECTION_TIMEOUT_MS} ms. A peer can name any view, so do not iterate over the earlier views.`,
      { cause },
    );
  }
}

/** Resolves the name of a built-in protocol, or loads a fork (docs/guide/forking-consensus.md). */
export async function loadProtocol(nameOrPath: string): Promise<Protocol> {
  const builtIn = PROTOCOLS.get(nameOrPath);
  if (builtIn !== undefined) return builtIn;
  if (!existsSync(nameOrPath)) {
    throw new UsageError(
      `--protocol must be ${[...PROTOCOLS.keys()].join(", ")} or an existing file, got "${nameOrPath}".`,
    );
  }
  const fork = await importFork(nameOrPath);
  const defect = findForkDefect(fork);
  if (defect !== undefined) throw new UsageError(`${nameOrPath} ${defect}.`);
  const { createReplica = TOUCHMARK.createReplica, rules, simulation } = fork;
  if (rules !== undefined) requireFastElection(rules, nameOrPath);
  const protocol: Protocol = { ...TOUCHMARK, assumptions: undefined, ...simulation, createReplica, rules };
  const { properties, excludedProperties = [] } = protocol;
  if (![properties, excludedProperties].every(Array.isArray)) {
    throw new UsageError(`In ${nameOrPath}, properties and excludedProperties must be arrays of names.`);
  }
  const { assumptions = [] } = protocol;
  if (!Array.isArray(assumptions) || assumptions.some((it) => typeof it !== "string")) {
    throw new UsageError(`In ${nameOrPath}, assumptions must be an array of sentences.`);
  }
  const unknown = [...properties, ...excludedProperties].find((it) => !PROPERTY_NAMES.includes(it));
  if (unknown !== undefined) {
    throw new UsageError(
      `${nameOrPath} names the unknown property "${unknown}". Choose from: ${PROPERTY_NAMES.join(", ")}.`,
    );
  }
  return protocol;
}

/** P-20: for the commands that do not run the checker, which would report a defective election. */
export async function loadCheckedProtocol(nameOrPath: string): Promise<Protocol> {
  const protocol = await loadProtocol(nameOrPath);
  const { failures } = new Cluster({ ...protocol, plan: quietPlan({ seed: 1, validators: 4 }) });
  if (failures[0] !== undefined) throw new UsageError(`${nameOrPath}: ${failures[0].detail}.`);
  return protocol;
}
