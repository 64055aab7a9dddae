/**
 * Search latency over a large catalogue. It measures the route from its parameters to its JSON, without HTTP.
 * The index is in SQLite, or in the empty PostgreSQL database that TOUCHMARK_INDEX_URL names.
 */
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { assert, idToText, must, type Prng } from "@touchmark/core";
import {
  FakeChainReader,
  IndexedNode,
  plantDesign,
  plantedDesigner,
  plantedId,
} from "../test/support/indexed-node.ts";
import { type Bench, type Context, type Measured, SKIPPED } from "./figure.ts";
import { makeDirectory, removeDirectory } from "./temporary.ts";

const SIZES = { full: { designs: 100_000, queries: 200 }, tiny: { designs: 300, queries: 5 } };
const VOCABULARY = 30_000;
const TAGS = 500;
const DESIGNERS = 2_000;
const TARGET_MS = 50;
const POLL_MS = 200;

type Query = Readonly<Record<string, string>>;

/** Draws a rank from 1 to `count` by Zipf's law. The first word is then in about 90% of the descriptions. */
function zipf(prng: Prng, count: number): number {
  return Math.floor(count ** prng.fraction());
}

function word(rank: number): string {
  return `w${rank.toString(36)}o`;
}

function words(prng: Prng, count: number): string {
  return Array.from({ length: count }, () => word(zipf(prng, VOCABULARY))).join(" ");
}

const common = (prng: Prng) => word(prng.between(1, 10));
const tag = (prng: Prng) => `tag${zipf(prng, TAGS)}`;
const designer = (prng: Prng) => `Designer ${zipf(prng, DESIGNERS)}`;

const QUERIES: Readonly<Record<string, (prng: Prng) => Query>> = {
  "common-word": (prng) => ({ q: common(prng) }),
  "rare-word": (prng) => ({ q: word(prng.between(1_000, VOCABULARY)) }),
  "several-words": (prng) => ({ q: words(prng, prng.between(2, 4)) }),
  "word-and-tag": (prng) => ({ q: words(prng, 1), tags: tag(prng), policy: "licensed" }),
  "word-and-price-limit": (prng) => ({
    q: common(prng),
    currency: "EUR",
    maxPrice: `${prng.between(1, 500)}`,
  }),
  designer: (prng) => ({ designer: idToText("acct", plantedId("acct", designer(prng))), sort: "newest" }),
  "word-by-price": (prng) => ({ q: words(prng, 1), sort: "price" }),
  "common-word-by-price": (prng) => ({ q: common(prng), sort: "price-desc" }),
  "everything-by-price": () => ({ sort: "price" }),
};

async function fillCatalogue(node: IndexedNode, files: Map<string, Uint8Array>, prng: Prng, count: number) {
  // An empty chain has nothing to scan, so every design reaches the index through its event.
  assert((await node.catchUp()) === "ready", `the index failed: ${node.warnings}`);
  for (let at = 0; at < count; at++) {
    const design = {
      key: `${at}`,
      title: words(prng, prng.between(2, 5)),
      description: words(prng, prng.between(10, 70)),
      tags: [...new Set([tag(prng), tag(prng), tag(prng)])],
      designer: designer(prng),
      price: prng.between(1, 5_000),
      policy: prng.chance(0.5) ? "open" : "licensed",
    } as const;
    node.chain.append(plantDesign(design, files));
  }
  assert((await node.catchUp()) === "ready", `the index failed: ${node.warnings}`);
  const missing = "SELECT 1 FROM metadata WHERE status = 'missing' LIMIT 1";
  while ((await node.indexer.query(missing)).length > 0) await setTimeout(POLL_MS);
}

function p95(times: readonly number[]): number {
  return must(times.toSorted((a, b) => a - b)[Math.ceil(0.95 * times.length) - 1], "a sample");
}

async function measure(node: IndexedNode, count: number, next: () => Query): Promise<readonly number[]> {
  const times: number[] = [];
  for (let at = 0; at < count; at++) {
    const query = next();
    const startedAt = performance.now();
    const { code } = await node.get("/v1/search/designs", { query });
    times.push(performance.now() - startedAt);
    assert(code === undefined, `a search failed with ${code}: ${node.warnings}`);
  }
  return times;
}

function figureOf(query: string): string {
  return `search.${query}.p95`;
}

async function run({ prng, isTiny, isWanted, progress }: Context): Promise<readonly Measured[]> {
  const size = isTiny ? SIZES.tiny : SIZES.full;
  const directory = makeDirectory();
  const files = new Map<string, Uint8Array>();
  const chain = new FakeChainReader(
    Array.from({ length: DESIGNERS }, (_, at) => plantedDesigner(`Designer ${at + 1}`)),
  );
  const settings = {
    path: join(directory, "index.sqlite"),
    url: process.env["TOUCHMARK_INDEX_URL"] ?? "",
    chainId: "bench",
  };
  const node = new IndexedNode(chain, settings, files);
  try {
    progress.step(`Indexing ${size.designs} designs`);
    await fillCatalogue(node, files, prng, size.designs);
    const baseline = p95(await measure(node, size.queries, () => ({})));

    const samples: (readonly number[])[] = [];
    for (const [name, next] of Object.entries(QUERIES)) {
      const isNeeded = isWanted(figureOf(name)) || isWanted(figureOf("all"));
      if (isNeeded) progress.step(`Searching: ${name}`);
      samples.push(isNeeded ? await measure(node, size.queries, () => next(prng)) : []);
    }
    return [samples.flat(), ...samples].map((it) =>
      it.length === 0 ? SKIPPED : { value: p95(it), baseline },
    );
  } finally {
    await node.indexer.close();
    removeDirectory(directory);
  }
}

export const searchBench: Bench = {
  isOnce: true,
  kinds: ["all", ...Object.keys(QUERIES)].map((name) => ({
    bench: figureOf(name),
    unit: "ms",
    baselineLabel: "listing the newest designs",
    target: { of: "value", max: TARGET_MS },
  })),
  run,
};
