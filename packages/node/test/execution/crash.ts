import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { bytesToHex, Height, must, type Prng } from "@touchmark/core";
import { expect, onTestFinished } from "vitest";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { ledger } from "../test-ledger.ts";
import { genesisOf, history, rootsInMemory } from "./test-chain.ts";

/** Enough heights for the writer to have started pruning. */
const HEIGHTS_PER_KILL = { min: 15, max: 30 };
const WRITER = fileURLToPath(new URL("./chain-writer.ts", import.meta.url));

/** The state roots of an uninterrupted run, by height. */
export function expectedRoots(last: number): readonly string[] {
  const genesis = genesisOf();
  return ["", ...rootsInMemory(genesis, [...history(genesis, last)])];
}

interface Run {
  readonly path: string;
  readonly from: number;
  readonly last: number;
  /** The writer is killed `delayMs` after it has printed this many heights. */
  readonly heights: number;
  readonly delayMs?: number;
}

/** Runs the writer and returns its output lines. */
export async function runAndKill({
  path,
  from,
  last,
  heights,
  delayMs = 0,
}: Run): Promise<readonly string[]> {
  const args = [WRITER, path, `${from}`, `${last}`];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
  onTestFinished(() => {
    child.kill("SIGKILL");
  });
  let text = "";
  child.stdout.on("data", (data: Buffer) => {
    text += data.toString();
    if (text.split("\n").length > heights) setTimeout(() => child.kill("SIGKILL"), delayMs);
  });
  let stderr = "";
  child.stderr.on("data", (data: Buffer) => {
    stderr += data.toString();
  });
  const [code, signal]: unknown[] = await once(child, "close");
  if (code !== 0 && signal !== "SIGKILL") throw new Error(`the writer exited with code ${code}: ${stderr}`);
  return text.split("\n").slice(0, -1);
}

/** Returns the database's height, after checking its root. */
export async function heightOf(
  path: string,
  roots: readonly string[],
  { archived = 0, mayBuildTree = false },
): Promise<number> {
  const onTreeProgress = () =>
    expect(mayBuildTree, "the pages of the last flush must survive a crash").toBe(true);
  const { store } = await BlockExecutor.open(ledger, {
    path,
    genesis: genesisOf(),
    sync: false,
    onTreeProgress,
  });
  try {
    const { height, root } = store.state.head;
    if (height === 0) return 0;
    expect(bytesToHex(root)).toBe(roots[height]);
    expect(store.outcome(height).stateRoot).toEqual(root);
    const { commitment, store: entries } = store.state;
    commitment.entriesOf([...commitment.tree.leaves()], entries);
    // N-49: each height is pruned completely or not at all.
    for (let at = 1; at < store.first; at++) expect(store.block(Height.of(at))).toBeUndefined();
    for (let at = Math.max(store.first, store.firstLanes ?? 1); at <= archived; at++)
      expect(store.block(Height.of(at))?.batches.length).toBe(1);
    return height;
  } finally {
    await store.close();
  }
}

/** Kills the writer at random moments, and checks that no height it reported as durable is lost. */
export async function killRepeatedly(path: string, prng: Prng, kills: number): Promise<void> {
  const last = (kills + 1) * HEIGHTS_PER_KILL.max;
  const roots = expectedRoots(last);
  let durableHeight = 0;
  for (let kill = 0; kill < kills && durableHeight < last; kill++) {
    const [heights, delayMs] = [prng.between(HEIGHTS_PER_KILL.min, HEIGHTS_PER_KILL.max), prng.below(12)];
    const lines = await runAndKill({ path, from: durableHeight + 1, last, heights, delayMs });
    for (const line of lines) {
      const [height, root] = line.split(" ");
      expect(root).toBe(roots[Number(height)]);
    }
    durableHeight = Number(must(lines.at(-1), "a line").split(" ")[0]);
    expect(await heightOf(path, roots, { archived: durableHeight })).toBeGreaterThanOrEqual(durableHeight);
  }
  // Always repeat at least the last height.
  const rest = await runAndKill({ path, from: Math.min(durableHeight + 1, last), last, heights: last + 1 });
  expect(rest.at(-1)).toBe(`${last} ${roots[last]}`);
  expect(await heightOf(path, roots, { archived: last })).toBe(last);
}
