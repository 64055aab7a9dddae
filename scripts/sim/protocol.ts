import { existsSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { PROPERTY_NAMES, PROTOCOLS, type Protocol, TOUCHMARK } from "@touchmark/simulator";
import { UsageError } from "./flags.ts";

/** Resolves the name of a built-in protocol, or loads a fork (docs/guide/forking-consensus.md). */
export async function loadProtocol(nameOrPath: string): Promise<Protocol> {
  const builtIn = PROTOCOLS.get(nameOrPath);
  if (builtIn !== undefined) return builtIn;
  if (!existsSync(nameOrPath))
    throw new UsageError(
      `--protocol must be ${[...PROTOCOLS.keys()].join(", ")} or an existing file, got "${nameOrPath}".`,
    );
  const { createReplica, simulation } = await import(pathToFileURL(nameOrPath).href).catch(
    (cause: unknown) => {
      throw new UsageError(`Cannot load ${nameOrPath}: ${cause}`);
    },
  );
  if (typeof createReplica !== "function")
    throw new UsageError(`${nameOrPath} must export a function createReplica.`);
  const protocol: Protocol = { ...TOUCHMARK, ...simulation, createReplica };
  const unknown = protocol.properties.find((it) => !PROPERTY_NAMES.includes(it));
  if (unknown !== undefined)
    throw new UsageError(
      `${nameOrPath} names the unknown property "${unknown}". Choose from: ${PROPERTY_NAMES.join(", ")}.`,
    );
  return protocol;
}
