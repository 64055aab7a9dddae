/** `touchmark-node debug dump` and `debug diff`. */

import { existsSync, statSync } from "node:fs";
import {
  bytesToHex,
  digestSchema,
  equalBytes,
  fromJson,
  Height,
  isRejection,
  list,
  text,
  toJson,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { readConfig } from "@touchmark/node/config/config";
import { type HomePaths, homePaths, readGenesis, readJsonFile } from "@touchmark/node/config/home";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { catalog, numberOfKey } from "@touchmark/state";
import { diffStates, openStoppedChain, readStoppedChain, type StoppedChain } from "./databases.ts";
import { loadHomeModules } from "./home-modules.ts";

const HEIGHTS_MAX = 1_000;

const dumpedHeight = tuple({
  height: Height.schema,
  blockHash: digestSchema,
  stateRoot: digestSchema,
  receiptsRoot: digestSchema,
});
type DumpedHeight = ValueOf<typeof dumpedHeight>;

export const dumpedChain = tuple({
  chainId: text(1, 64),
  height: Height.schema,
  stateRoot: digestSchema,
  /** The lowest stored height. */
  first: Height.schema,
  /** The results of the latest heights, in ascending order. */
  heights: list(dumpedHeight, 0, HEIGHTS_MAX),
});
type DumpedChain = ValueOf<typeof dumpedChain>;

/** Diagnostics that only a running node can provide. */
export interface RuntimeDiagnostics {
  readonly status: unknown;
  readonly metrics: string;
  /** The most recent log lines. */
  readonly lines: readonly string[];
}

/** Collects diagnostics for a bug report as JSON. The result contains no keys or other secrets. */
export function createDump(
  paths: HomePaths,
  reader: ChainReader,
  running: RuntimeDiagnostics | undefined,
): unknown {
  const { peers, ...settings } = readConfig({ path: paths.config, flags: {}, env: {} });
  return {
    createdAt: new Date().toISOString(),
    platform: `${process.platform} ${process.arch}, Node ${process.version}`,
    // The URL may contain a password.
    config: {
      ...settings,
      "index.url": settings["index.url"] && "(hidden)",
      peers: peers.map((it) => ({ ...it, key: bytesToHex(it.key) })),
    },
    hasSigned: existsSync(paths.signed),
    chain: toJson(dumpedChain, summarizeChain(reader, readGenesis(nodeLedger, paths.genesis).chainId)),
    running: running ?? "stopped",
  };
}

export async function dumpStoppedNode(home: string): Promise<unknown> {
  const paths = homePaths(home);
  await using reader = await readStoppedChain(paths.chain);
  return createDump(paths, reader, undefined);
}

function summarizeChain(reader: ChainReader, chainId: string): DumpedChain {
  const { height, root } = reader.withSnapshot(({ head }) => head);
  const { first } = reader;
  const heights: DumpedHeight[] = [];
  for (let at = Math.max(first, height - HEIGHTS_MAX + 1); at <= height; at++) {
    const found = summarizeHeight(reader, Height.of(at));
    if (found !== undefined) heights.push(found);
  }
  return { chainId, height, stateRoot: root, first, heights };
}

function summarizeHeight(reader: ChainReader, height: Height): DumpedHeight | undefined {
  const outcome = reader.outcome(height);
  if (outcome === undefined) return undefined;
  const { blockHash, stateRoot, receiptsRoot } = outcome;
  return { height, blockHash, stateRoot, receiptsRoot };
}

/** Reads the chain section of a dump file. */
function readDump(path: string): DumpedChain {
  const json = readJsonFile(path, "DUMP_INVALID");
  const chain = typeof json === "object" && json !== null && "chain" in json ? json.chain : undefined;
  const parsed = fromJson(dumpedChain, chain);
  if (isRejection(parsed)) throw new NodeError("DUMP_INVALID", { at: path, detail: `${parsed}` });
  return parsed;
}

interface DiffSource {
  readonly chainId: string;
  readonly first: Height;
  readonly height: Height;
  at(height: Height): DumpedHeight | undefined;
  /** Set for a home directory, whose state entries can be compared. */
  readonly chain?: StoppedChain;
  close?(): Promise<void>;
}

interface EntryDifference {
  /** The name of the keyspace. */
  readonly keyspace: string;
  readonly key: string;
  /** Undefined if the entry does not exist. */
  readonly a: string | undefined;
  readonly b: string | undefined;
}

export interface NodesDiff {
  readonly compared: { readonly from: Height; readonly to: Height };
  /** The first height whose results differ. */
  readonly first: { readonly height: Height; readonly differences: readonly string[] } | undefined;
  /** Set only when comparing two home directories at the same height. */
  readonly entries: readonly EntryDifference[] | undefined;
  readonly entryCount: number;
}

const ENTRIES_SHOWN = 100;

/** Finds where two nodes diverge. Each argument is a dump file or a stopped node's home. */
export async function diffNodes(a: string, b: string): Promise<NodesDiff> {
  const sources: DiffSource[] = [];
  try {
    for (const path of [a, b]) sources.push(await openSource(path));
    const [left, right] = sources;
    if (left === undefined || right === undefined) throw new NodeError("DUMP_INVALID", { at: a });
    if (left.chainId !== right.chainId) {
      throw new NodeError("GENESIS_MISMATCH", { at: b, detail: `${left.chainId}, ${right.chainId}` });
    }
    return compare(left, right);
  } finally {
    for (const source of sources) await source.close?.();
  }
}

async function openSource(path: string): Promise<DiffSource> {
  if (!(statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false)) {
    const { chainId, height, heights } = readDump(path);
    const byHeight = new Map(heights.map((it) => [it.height, it]));
    return { chainId, first: heights[0]?.height ?? height, height, at: (it) => byHeight.get(it) };
  }
  loadHomeModules(path);
  const chain = await openStoppedChain(path);
  const reader = await ChainReader.open(nodeLedger, chain.paths.chain);
  return {
    chainId: chain.start.chain.chainId,
    first: reader.first,
    height: reader.height,
    at: (height) => summarizeHeight(reader, height),
    chain,
    close: async () => {
      await reader.close();
      await chain.close();
    },
  };
}

function compare(a: DiffSource, b: DiffSource): NodesDiff {
  const compared = {
    from: Height.of(Math.max(a.first, b.first)),
    to: Height.of(Math.min(a.height, b.height)),
  };
  const areHomes = a.chain !== undefined && b.chain !== undefined && a.height === b.height;
  // Two homes fresh from one snapshot have no blocks to compare, but their state can still be compared.
  if (compared.from > compared.to && !areHomes) {
    const differences = `heights ${a.first} to ${a.height} versus ${b.first} to ${b.height}`;
    throw new NodeError("DIFF_NO_OVERLAP", { at: "debug diff", detail: differences });
  }

  let first: NodesDiff["first"];
  for (let at = compared.from; at <= compared.to && first === undefined; at = Height.of(at + 1)) {
    const differences = differencesAt(a.at(at), b.at(at));
    if (differences.length > 0) first = { height: at, differences };
    reportProgress("Comparing blocks", at, compared.to);
  }

  if (a.chain === undefined || b.chain === undefined || a.height !== b.height) {
    return { compared, first, entries: undefined, entryCount: 0 };
  }
  return { compared, first, ...compareEntries(a.chain, b.chain) };
}

/** Counts the state entries that differ, and lists the first of them. */
function compareEntries(a: StoppedChain, b: StoppedChain): Pick<NodesDiff, "entries" | "entryCount"> {
  const entries: EntryDifference[] = [];
  let entryCount = 0;
  for (const { key, value } of diffStates(a.source, b.source)) {
    const keyspace = catalog.keyspaces.find((it) => it.number === numberOfKey(key))?.name;
    if (keyspace === undefined) continue;
    entryCount++;
    if (entries.length === ENTRIES_SHOWN) continue;
    const before = a.source.get(key);
    entries.push({
      keyspace,
      key: bytesToHex(key),
      a: before && bytesToHex(before),
      b: value && bytesToHex(value),
    });
  }
  return { entries, entryCount };
}

function differencesAt(a: DumpedHeight | undefined, b: DumpedHeight | undefined): readonly string[] {
  if (a === undefined || b === undefined) return [];
  const names = ["blockHash", "stateRoot", "receiptsRoot"] as const;
  return names
    .filter((name) => !equalBytes(a[name], b[name]))
    .map((name) => `${name} ${bytesToHex(a[name])} and ${bytesToHex(b[name])}`);
}

export function formatDiff({ compared: { from, to }, first, entries, entryCount }: NodesDiff): string {
  const lines: string[] = [];
  if (first !== undefined) {
    lines.push(`first difference at height ${first.height}`, ...first.differences.map((it) => `  ${it}`));
  } else {
    lines.push(
      from > to ? `neither node has blocks up to height ${to}` : `heights ${from} to ${to} are the same`,
    );
  }
  if (entries !== undefined) lines.push(`${entryCount} state entries differ`);
  for (const { keyspace, key, a = "none", b = "none" } of entries ?? []) {
    lines.push(`  ${keyspace} ${key}: ${a} and ${b}`);
  }
  return lines.join("\n");
}
