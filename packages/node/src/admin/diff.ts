import { statSync } from "node:fs";
import { bytesToHex, equalBytes, Height } from "@touchmark/core";
import { KEYSPACE_NUMBERS, numberOfKey, writesBetween } from "@touchmark/state";
import { ChainReader } from "../execution/chain-reader.ts";
import { NodeError } from "../runtime/errors.ts";
import { chainOfDump, type DumpedHeight, heightIn } from "./dump.ts";
import { type StoppedChain, stoppedChain } from "./stopped-chain.ts";

interface Side {
  readonly chainId: string;
  readonly first: Height;
  readonly height: Height;
  at(height: Height): DumpedHeight | undefined;
  /** Of a home, whose leaves are at hand. */
  readonly chain: StoppedChain | undefined;
  close(): Promise<void>;
}

interface DifferentLeaf {
  /** Whose it is: the keyspace's name. */
  readonly keyspace: string;
  readonly key: string;
  /** None where the leaf isn't there. */
  readonly a: string | undefined;
  readonly b: string | undefined;
}

export interface NodesDiff {
  readonly compared: { readonly from: Height; readonly to: Height };
  /** The first height that came to something else, and to what. */
  readonly first: { readonly height: Height; readonly what: readonly string[] } | undefined;
  /** Where both are homes at the same height. */
  readonly leaves: readonly DifferentLeaf[] | undefined;
  readonly leafCount: number;
}

const LEAVES_SHOWN = 100;
const SPACES: ReadonlyMap<number, string> = new Map(
  Object.entries(KEYSPACE_NUMBERS).map(([name, number]) => [number, name]),
);

/** N-114: where two nodes part, each a dump's file or the home of a stopped node. */
export async function diffNodes(a: string, b: string): Promise<NodesDiff> {
  const sides: Side[] = [];
  try {
    for (const path of [a, b]) sides.push(await sideOf(path));
    const [one, other] = sides;
    if (one === undefined || other === undefined) throw new NodeError("DUMP_INVALID", { at: a });
    if (one.chainId !== other.chainId)
      throw new NodeError("CHAIN_FOREIGN", { at: b, what: `${one.chainId}, ${other.chainId}` });
    return compare(one, other);
  } finally {
    for (const side of sides) await side.close();
  }
}

async function sideOf(path: string): Promise<Side> {
  if (!(statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false)) {
    const { heights, ...rest } = chainOfDump(path);
    const byHeight = new Map(heights.map((it) => [it.height, it]));
    const first = heights[0]?.height ?? rest.height;
    return {
      ...rest,
      first,
      at: (height) => byHeight.get(height),
      chain: undefined,
      close: () => Promise.resolve(),
    };
  }
  const chain = await stoppedChain(path);
  const reader = await ChainReader.open(chain.paths.chain);
  return {
    chainId: chain.start.chain.chainId,
    first: reader.first,
    height: reader.height,
    at: (height) => heightIn(reader, height),
    chain,
    close: async () => {
      await reader.close();
      await chain.close();
    },
  };
}

function compare(a: Side, b: Side): NodesDiff {
  const compared = {
    from: Height.of(Math.max(a.first, b.first)),
    to: Height.of(Math.min(a.height, b.height)),
  };
  const areHomes = a.chain !== undefined && b.chain !== undefined && a.height === b.height;
  // Two homes may have begun with the same state, and have no block yet.
  if (compared.from > compared.to && !areHomes) {
    const what = `${a.first} to ${a.height}, and ${b.first} to ${b.height}`;
    throw new NodeError("DUMP_APART", { at: "the two", what });
  }
  let first: NodesDiff["first"];
  for (let at = compared.from; at <= compared.to && first === undefined; at = Height.of(at + 1)) {
    const what = differencesAt(a.at(at), b.at(at));
    if (what.length > 0) first = { height: at, what };
  }
  if (a.chain === undefined || b.chain === undefined || a.height !== b.height)
    return { compared, first, leaves: undefined, leafCount: 0 };
  const leaves: DifferentLeaf[] = [];
  let leafCount = 0;
  for (const { key, value } of writesBetween(a.chain.source, b.chain.source)) {
    const keyspace = SPACES.get(numberOfKey(key));
    if (keyspace === undefined) continue;
    leafCount++;
    if (leaves.length === LEAVES_SHOWN) continue;
    const before = a.chain.source.get(key);
    leaves.push({
      keyspace,
      key: bytesToHex(key),
      a: before && bytesToHex(before),
      b: value && bytesToHex(value),
    });
  }
  return { compared, first, leaves, leafCount };
}

function differencesAt(a: DumpedHeight | undefined, b: DumpedHeight | undefined): readonly string[] {
  if (a === undefined || b === undefined) return [];
  const names = ["blockHash", "stateRoot", "receiptsRoot"] as const;
  return names
    .filter((name) => !equalBytes(a[name], b[name]))
    .map((name) => `${name} ${bytesToHex(a[name])} and ${bytesToHex(b[name])}`);
}
