import { existsSync, readFileSync } from "node:fs";
import {
  bytesToHex,
  digestSchema,
  fromJson,
  Height,
  isRejection,
  list,
  text,
  toJson,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { readConfig } from "../config/config.ts";
import { type HomePaths, readGenesis } from "../config/home.ts";
import type { ChainReader } from "../execution/chain-reader.ts";
import { NodeError } from "../runtime/errors.ts";

const HEIGHTS_MAX = 1_000;

const dumpedHeight = tuple({
  height: Height.schema,
  blockHash: digestSchema,
  stateRoot: digestSchema,
  receiptsRoot: digestSchema,
});
export type DumpedHeight = ValueOf<typeof dumpedHeight>;

export const dumpedChain = tuple({
  chainId: text(1, 64),
  height: Height.schema,
  stateRoot: digestSchema,
  /** Where the blocks begin that are here. */
  first: Height.schema,
  /** What the newest heights came to, ascending. */
  heights: list(dumpedHeight, 0, HEIGHTS_MAX),
});
export type DumpedChain = ValueOf<typeof dumpedChain>;

/** What only a node that runs can say. */
export interface RunningParts {
  readonly status: unknown;
  readonly metrics: string;
  /** The last lines of its log. */
  readonly lines: readonly string[];
}

/** N-114: what whoever looks into a failure asks for first, as JSON. No setting is a secret, and keys are left out. */
export function dumpOf(paths: HomePaths, reader: ChainReader, running: RunningParts | undefined): unknown {
  const { peers, ...settings } = readConfig({ path: paths.config, flags: {}, env: {} });
  return {
    madeAt: new Date().toISOString(),
    platform: `${process.platform} ${process.arch}, Node ${process.version}`,
    config: { ...settings, peers: peers.map((it) => ({ ...it, key: bytesToHex(it.key) })) },
    hasSigned: existsSync(paths.signed),
    chain: toJson(dumpedChain, chainIn(reader, readGenesis(paths.genesis).chainId)),
    running: running ?? "stopped",
  };
}

function chainIn(reader: ChainReader, chainId: string): DumpedChain {
  const { height, root } = reader.look(({ head }) => head);
  const { first } = reader;
  const heights: DumpedHeight[] = [];
  for (let at = Math.max(first, height - HEIGHTS_MAX + 1); at <= height; at++) {
    const found = heightIn(reader, Height.of(at));
    if (found !== undefined) heights.push(found);
  }
  return { chainId, height, stateRoot: root, first, heights };
}

export function heightIn(reader: Pick<ChainReader, "outcome">, height: Height): DumpedHeight | undefined {
  const outcome = reader.outcome(height);
  if (outcome === undefined) return undefined;
  const { blockHash, stateRoot, receiptsRoot } = outcome;
  return { height, blockHash, stateRoot, receiptsRoot };
}

/** Of a file that `dumpOf` has filled. */
export function chainOfDump(path: string): DumpedChain {
  let json: unknown;
  try {
    json = JSON.parse(readFileSync(path, "utf8"));
  } catch (cause) {
    throw new NodeError("DUMP_INVALID", { at: path, cause });
  }
  const chain = typeof json === "object" && json !== null && "chain" in json ? json.chain : undefined;
  const read = fromJson(dumpedChain, chain);
  if (isRejection(read)) throw new NodeError("DUMP_INVALID", { at: path, what: `${read}` });
  return read;
}
