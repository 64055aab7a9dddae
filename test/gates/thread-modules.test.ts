/** Every thread of a node keeps its own copy of the code that it loads, and each full collection visits it. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { currentBundles } from "../../scripts/bundle-cache.ts";

const STATIC_IMPORT = /^import .*"\.\/(.+\.mjs)";$/gm;
const ANY_IMPORT = /\bimport\b.*"\.\/(.+\.mjs)"/g;

/** Parts of the paths of source files. A thread may load only those that its row below lists. */
const LARGE_PARTS = {
  ledger: "packages/state/src/modules/",
  replica: "packages/consensus/src/replica/",
  routes: "packages/services/src/api/router.ts",
  commands: "/commander/",
  // Every curve imports the field arithmetic. The library's DER codec is small, and does not.
  curves: "/@noble/curves/abstract/modular.js",
  fastify: "/fastify/",
  libp2p: "/libp2p/",
  metrics: "/prom-client/",
  tasks: "packages/tasks/",
  gossipsub: "/@libp2p/gossipsub/",
  jsonSchema: "/ajv/",
  testClient: "/light-my-request/",
  openTelemetry: "/@opentelemetry/",
  webAssemblyCrypto: "/@chainsafe/as-",
};

const THREADS: Readonly<Record<string, readonly (keyof typeof LARGE_PARTS)[]>> = {
  "touchmark-node": ["ledger", "replica", "commands", "curves", "libp2p", "metrics"],
  "api-worker": ["ledger", "routes", "curves", "fastify", "metrics"],
  "executor-worker": [],
  "index-worker": ["ledger"],
  "verifier-worker": [],
  // The executor and the verifiers import this file as they start.
  "ledger-worker": ["ledger"],
  "level-worker": [],
};

const directory = currentBundles();
const read = (file: string): string => readFileSync(join(directory, file), "utf8");

/** The files that a thread loads at its start. */
function filesOf(entry: string): readonly string[] {
  const files = new Set([`${entry}.mjs`]);
  for (const file of files) {
    // The main thread imports its program once it has set the heap flags.
    const pattern = file === "touchmark-node.mjs" ? ANY_IMPORT : STATIC_IMPORT;
    for (const [, imported = ""] of read(file).matchAll(pattern)) files.add(imported);
  }
  return [...files];
}

test.each(Object.entries(THREADS))("%s loads only the large parts that it uses", (entry, expected) => {
  const maps = filesOf(entry).map((it) => `${it}.map`);
  const sources = readdirSync(directory)
    .filter((it) => maps.includes(it))
    .flatMap((it): string[] => JSON.parse(read(it)).sources);
  const loaded = Object.entries(LARGE_PARTS).filter(([, path]) => sources.some((it) => it.includes(path)));
  expect(loaded.map(([name]) => name)).toEqual(expected);
});

test("no thread imports a built-in module, which would load all of its exports", () => {
  const files = new Set(Object.keys(THREADS).flatMap(filesOf));
  expect([...files].flatMap((it) => read(it).match(/^import .*"node:.*/gm) ?? [])).toEqual([]);
});
