import { existsSync } from "node:fs";
import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import { findForkDefect } from "@touchmark/consensus";
import { Cluster, PROPERTY_NAMES, PROTOCOLS, type Protocol, quietPlan, TOUCHMARK } from "../src/index.ts";
import { UsageError } from "./flags.ts";

const OWN_URL = new URL("./protocol.ts", import.meta.url).href;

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

/** Resolves the name of a built-in protocol, or loads a fork (docs/guide/forking-consensus.md). */
export async function loadProtocol(nameOrPath: string): Promise<Protocol> {
  const builtIn = PROTOCOLS.get(nameOrPath);
  if (builtIn !== undefined) return builtIn;
  if (!existsSync(nameOrPath))
    throw new UsageError(
      `--protocol must be ${[...PROTOCOLS.keys()].join(", ")} or an existing file, got "${nameOrPath}".`,
    );
  const fork = await importFork(nameOrPath);
  const defect = findForkDefect(fork);
  if (defect !== undefined) throw new UsageError(`${nameOrPath} ${defect}.`);
  const { createReplica = TOUCHMARK.createReplica, rules, simulation } = fork;
  const protocol: Protocol = { ...TOUCHMARK, ...simulation, createReplica, rules };
  const unknown = protocol.properties.find((it) => !PROPERTY_NAMES.includes(it));
  if (unknown !== undefined)
    throw new UsageError(
      `${nameOrPath} names the unknown property "${unknown}". Choose from: ${PROPERTY_NAMES.join(", ")}.`,
    );
  return protocol;
}

/** P-20: for the commands that do not run the checker, which would report a defective election. */
export async function loadCheckedProtocol(nameOrPath: string): Promise<Protocol> {
  const protocol = await loadProtocol(nameOrPath);
  const { failures } = new Cluster({ ...protocol, plan: quietPlan({ seed: 1, validators: 4 }) });
  if (failures[0] !== undefined) throw new UsageError(`${nameOrPath}: ${failures[0].detail}.`);
  return protocol;
}
