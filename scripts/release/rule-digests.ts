/** Digests of the code that decides results. They depend only on the source text, never on a tool's output. */
import { createHash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";
import type { TreeFile } from "../tidy/tree.ts";
import { canonicalCode, withoutProse } from "./canonical-code.ts";
import { migrationCode } from "./migrations.ts";

const RULE_FILES = [
  "packages/{core,engine,state}/{src,native}/**/*.ts",
  // The verifiers of certificates and signatures, the order of transactions, and whatever validators sign.
  "packages/light/src/certificate-verifier.ts",
  "packages/node/src/{verify/{shared-checks,verify-transaction},runtime/work-signatures}.ts",
  "packages/consensus/src/{{order,protocol}/*,recovery/manifest,sync/checkpoints}.ts",
  // The valid cuts, their blocks, and the lanes and ends of epochs.
  "packages/consensus/src/{agreement/{block-rules,open-chain},state/{epochs,joiner-schedule}}.ts",
  // The valid batches, and those that a cut covers.
  "packages/consensus/src/lanes/{lane,lane-set}.ts",
  "packages/node/src/verify/verified-batch.ts",
  // The way of a block to the engine, and of its result back to consensus.
  "packages/node/src/execution/{block-executor,block-records,chain-genesis,secret-at-height,supported-version}.ts",
  "packages/node/src/execution/{executor-thread,executor-worker,tables}.ts",
  // The ledger that a node runs, and the loader of custom modules.
  "packages/node/src/runtime/ledger.ts",
  "packages/services/src/ledger/**/*.ts",
  "packages/client/native/module-{loader,package}.ts",
];
/** No block executes these. */
const OTHER_FILES = [
  "packages/core/src/util/compile-cache.ts",
  "packages/core/native/{aead,launcher,self-test,signer,x25519}.ts",
];
/** The files that define records. */
const LEDGER_FILES = /^packages\/(?:engine|state)\//;
const RULE_PACKAGES = ["core", "engine", "state"];
const DIGEST_CHARACTERS = 32;

/** By the path of a file, or the name of a migration or dependency. */
export type RuleDigests = Readonly<Record<string, string>>;

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, DIGEST_CHARACTERS);
}

/** A patch changes the locked version too. The versions of peer dependencies, which follow it, are left out. */
function lockedDependencies(lockfile: string, name: string): readonly (readonly [string, string])[] {
  const block = new RegExp(`^  packages/${name}:\\n    dependencies:\\n((?:      .*\\n)+)`, "m").exec(
    lockfile,
  );
  const entries = [
    ...(block?.[1] ?? "").matchAll(/'?([^\s']+)'?:\n.*\n +version: ([^\s(]+(?:\(patch.*?\))?)/g),
  ];
  if (entries.length === 0) throw new Error(`Cannot read the dependencies of ${name} from pnpm-lock.yaml.`);
  return entries.flatMap(([, dependency, version = ""]) =>
    version.startsWith("link:") ? [] : [[`packages/${name}/node_modules/${dependency}`, version] as const],
  );
}

/** Tests digest several releases that share almost all of their files. */
const digestsByText = new Map<string, string>();

function fileDigest(file: TreeFile): string {
  return digestsByText.getOrInsertComputed(file.text, () => digestOf(canonicalCode(withoutProse(file))));
}

/** Another major version can change a result, for example through its tables of Unicode characters. */
function pinnedNodeMajor(manifest: string): string {
  const major = /^\d+/.exec(JSON.parse(manifest).devDependencies?.node)?.[0];
  if (major === undefined) throw new Error("Cannot read the pinned version of Node from package.json.");
  return major;
}

/** `sources` replaces the contents of files, by absolute path. */
export function ruleDigests(root: string, sources?: ReadonlyMap<string, string>): RuleDigests {
  const read = (path: string) => sources?.get(join(root, path)) ?? readFileSync(join(root, path), "utf8");
  const files = globSync(RULE_FILES, { cwd: root, exclude: OTHER_FILES })
    .map((it) => it.replaceAll(sep, "/"))
    .sort((a, b) => (a < b ? -1 : 1))
    .map((path) => ({ path, text: read(path) }));
  const ledgerFiles = files.filter((it) => LEDGER_FILES.test(it.path));

  const entries: (readonly [string, string])[] = [
    ...files.map((it) => [it.path, fileDigest(it)] as const),
    ...migrationCode(ledgerFiles).map(([name, code]) => [name, digestOf(code)] as const),
    ...RULE_PACKAGES.flatMap((it) => lockedDependencies(read("pnpm-lock.yaml"), it)),
    ["node", pinnedNodeMajor(read("package.json"))],
  ];
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** L-1005: the digest that a proposal names, in hex. */
export function fullDigest(digests: RuleDigests): string {
  return createHash("sha256").update(JSON.stringify(digests)).digest("hex");
}

export function totalDigest(digests: RuleDigests): string {
  return fullDigest(digests).slice(0, DIGEST_CHARACTERS);
}
