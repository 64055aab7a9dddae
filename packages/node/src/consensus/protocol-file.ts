import { pathToFileURL } from "node:url";
import { NodeError } from "../runtime/errors.ts";
import type { ReplicaFactory } from "./loop.ts";

/** Loads the `createReplica` function of a consensus fork. An empty path selects Touchmark's own protocol. */
export async function loadProtocol(path: string): Promise<ReplicaFactory | undefined> {
  if (path === "") return undefined;
  const invalid = (detail: string) => new NodeError("CONFIG_INVALID", { at: "consensus.protocol", detail });
  const { createReplica } = await import(pathToFileURL(path).href).catch((cause: unknown) => {
    throw invalid(`cannot load ${path}: ${cause}`);
  });
  if (typeof createReplica !== "function") throw invalid(`${path} must export a function createReplica`);
  return createReplica;
}
