import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { bytesToHex, Height, must, type Prng } from "@touchmark/core";
import { expect, onTestFinished } from "vitest";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { genesisOf, history, rootsInMemory } from "./world.ts";

export const CRASH_HEIGHTS = 250;
export const CRASH_PER_BLOCK = 20;

const WRITER = fileURLToPath(new URL("./chain-writer.ts", import.meta.url));

/** The roots of the history that nobody interrupts, by height. */
export function expectedRoots(): readonly string[] {
  const genesis = genesisOf();
  return ["", ...rootsInMemory(genesis, [...history(genesis, CRASH_HEIGHTS, CRASH_PER_BLOCK)])];
}

interface Run {
  readonly path: string;
  readonly from: number;
  /** It is killed when it has said so many heights, and so many milliseconds have passed. */
  readonly heights: number;
  readonly moment?: number;
  readonly keeps?: number;
}

/** Runs the writer, and gives what it said. */
export async function runAndKill({
  path,
  from,
  heights,
  moment = 0,
  keeps,
}: Run): Promise<readonly string[]> {
  const args = [WRITER, path, `${from}`, ...(keeps === undefined ? [] : [`${keeps}`])];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
  onTestFinished(() => {
    child.kill("SIGKILL");
  });
  let text = "";
  child.stdout.on("data", (data: Buffer) => {
    text += data.toString();
    if (text.split("\n").length > heights) setTimeout(() => child.kill("SIGKILL"), moment);
  });
  let complaint = "";
  child.stderr.on("data", (data: Buffer) => {
    complaint += data.toString();
  });
  const [code, signal]: unknown[] = await once(child, "close");
  if (code !== 0 && signal !== "SIGKILL") throw new Error(`the writer ended with ${code}: ${complaint}`);
  return text.split("\n").slice(0, -1);
}

/** The height that the folder is at: its root is the one of that height. */
export async function heightOf(path: string, roots: readonly string[], archived = 0): Promise<number> {
  const { store } = await BlockExecutor.open({ path, genesis: genesisOf(), sync: false });
  try {
    const { height, root } = store.state.head;
    if (height === 0) return 0;
    expect(bytesToHex(root)).toBe(roots[height]);
    expect(store.outcome(height).stateRoot).toEqual(root);
    // N-49: what is deleted is deleted whole.
    for (let at = 1; at < store.first; at++) expect(store.block(Height.of(at))).toBeUndefined();
    for (let at = store.first; at <= archived; at++)
      expect(store.block(Height.of(at))?.batches.length).toBe(1);
    return height;
  } finally {
    await store.close();
  }
}

/** Kills the writer over and over, at moments that the generator draws; what it has said is never lost. */
export async function killOverAndOver(
  path: string,
  prng: Prng,
  kills: number,
  retention: Pick<Run, "keeps"> = {},
): Promise<void> {
  const roots = expectedRoots();
  let said = 0;
  for (let kill = 0; kill < kills && said < CRASH_HEIGHTS; kill++) {
    const [heights, moment] = [prng.between(1, 6), prng.below(12)];
    const lines = await runAndKill({ path, from: said + 1, heights, moment, ...retention });
    for (const line of lines) {
      const [height, root] = line.split(" ");
      expect(root).toBe(roots[Number(height)]);
    }
    said = Number(must(lines.at(-1), "a line").split(" ")[0]);
    expect(await heightOf(path, roots, said)).toBeGreaterThanOrEqual(said);
  }
  // The last height at least is asked for again.
  const from = Math.min(said + 1, CRASH_HEIGHTS);
  const rest = await runAndKill({ path, from, heights: CRASH_HEIGHTS + 1, ...retention });
  expect(rest.at(-1)).toBe(`${CRASH_HEIGHTS} ${roots[CRASH_HEIGHTS]}`);
  expect(await heightOf(path, roots, CRASH_HEIGHTS)).toBe(CRASH_HEIGHTS);
}
