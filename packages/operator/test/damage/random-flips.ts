import { readdirSync, rmSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { must, Prng } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { categoryOf, NodeError } from "@touchmark/node/runtime/errors";
import { expect } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { flipBit } from "../../../node/test/storage/bit-flips.ts";
import { repairChain } from "../../src/repair/repair.ts";
import { buildCertifiedChain, type CertifiedChain, copyHome } from "./certified-chain.ts";
import { type Answer, answersIn, answersOf, honest, type OpenNode, openNode, peersOf } from "./open-node.ts";

type Result = "unaffected" | "refused requests" | "refused to start";

interface Baseline {
  readonly chain: CertifiedChain;
  readonly answers: ReadonlyMap<string, Answer>;
  readonly recovered: unknown;
}

/** Picks the kind of file first, so that small files such as the manifest get their share. */
function flipRandomBit(home: string, prng: Prng): { readonly kind: string; readonly label: string } {
  const { data } = homePaths(home);
  const files = readdirSync(data, { recursive: true, withFileTypes: true })
    .filter((it) => it.isFile() && !it.name.startsWith("LOG") && !it.parentPath.endsWith("retained"))
    .map((it) => relative(data, join(it.parentPath, it.name)))
    .filter((it) => statSync(join(data, it)).size > 0)
    .sort();
  const kindOf = (name: string) => name.replaceAll(/\d+/g, "N");
  // Tables get more flips, because they have the most kinds of structure.
  const kinds = [...new Set(files.map(kindOf))].flatMap((it) => (it.endsWith(".ldb") ? [it, it, it] : [it]));
  const kind = prng.pick(kinds);
  const file = prng.pick(files.filter((it) => kindOf(it) === kind));
  const bit = prng.below(8 * statSync(join(data, file)).size);
  flipBit(join(data, file), bit);
  return { kind, label: `bit ${bit} of ${file}` };
}

async function compare(
  node: OpenNode,
  { chain, answers, recovered }: Baseline,
  label: string,
): Promise<Result> {
  expect(node.recovered, label).toEqual(recovered);
  let result: Result = "unaffected";
  for (const [request, answer] of await answersOf(node, chain)) {
    if (answer.status === 503 && answer.body["code"] === "DATA_DAMAGED") result = "refused requests";
    else expect(answer, `${label}: ${request}`).toEqual(answers.get(request));
  }
  return result;
}

async function flipWhileStopped(home: string, baseline: Baseline, prng: Prng) {
  const flip = flipRandomBit(home, prng);
  const node = await openNode(home).catch((error: unknown) => {
    if (error instanceof NodeError && categoryOf(error.code) === "disk") return undefined;
    throw new Error(flip.label, { cause: error });
  });
  try {
    return {
      ...flip,
      result: node === undefined ? "refused to start" : await compare(node, baseline, flip.label),
    };
  } finally {
    await node?.close();
  }
}

async function flipWhileOpen(home: string, baseline: Baseline, prng: Prng) {
  const node = await openNode(home);
  try {
    // The tables have then been verified once and cached, which must not hide later damage.
    expect(await compare(node, baseline, "before the flip")).toBe("unaffected");
    const flip = flipRandomBit(home, prng);
    return { ...flip, result: await compare(node, baseline, `${flip.label}, while open`) };
  } finally {
    await node.close();
  }
}

/**
 * N-409: flips one bit at a time in a fresh copy of a data directory. Every `repairEvery`-th flip in the chain
 * directory is then repaired. Returns the number of flips by kind of file and result.
 */
export async function flipRandomBits(options: { flips: number; repairEvery: number; seed: number }) {
  const directory = temporaryDirectory();
  const chain = await buildCertifiedChain(directory);
  const reference = await openNode(copyHome(chain, join(directory, "reference")));
  const baseline = { chain, answers: await answersOf(reference, chain), recovered: reference.recovered };
  await reference.close();
  expect([...baseline.answers].filter(([, it]) => it.status !== 200)).toEqual([]);
  const prng = new Prng(options.seed);
  const counts = new Map<string, number>();
  const count = (name: string) => must(counts.set(name, (counts.get(name) ?? 0) + 1).get(name), "a count");
  for (let i = 0; i < options.flips; i++) {
    const home = copyHome(chain, join(directory, `${i}`));
    const isOpen = i % 2 === 1;
    const { kind, label, result } = await (isOpen ? flipWhileOpen : flipWhileStopped)(home, baseline, prng);
    count(`${kind}, ${isOpen ? "open" : "stopped"}: ${result}`);
    if (kind.startsWith("chain") && count("in the chain directory") % options.repairEvery === 0) {
      await repairChain({
        home,
        snapshot: undefined,
        connect: peersOf(chain, [honest]),
      });
      expect(await answersIn(home, chain), `${label}, repaired`).toEqual(baseline.answers);
      count("repaired");
    }
    rmSync(home, { recursive: true });
  }
  return counts;
}
