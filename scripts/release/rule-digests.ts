/** Digests of the code that decides results. They depend only on the source text, never on a tool's output. */
import { createHash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";
import { type Token, tokensOf } from "../tidy/tokens.ts";
import type { TreeFile } from "../tidy/tree.ts";

const RULE_FILES = [
  "packages/{core,engine,state}/{src,native}/**/*.ts",
  // The verifiers of certificates and signatures, the order of transactions, and whatever validators sign.
  "packages/light/src/certificate-verifier.ts",
  "packages/node/src/verify/shared-checks.ts",
  "packages/consensus/src/{{order,protocol}/*,recovery/manifest,sync/checkpoints}.ts",
];
/** No block executes these. */
const OTHER_FILES = [
  "packages/core/src/report/**",
  "packages/core/src/util/compile-cache.ts",
  "packages/core/native/{aead,launcher,self-test,signer,x25519}.ts",
];
const RULE_PACKAGES = ["core", "engine", "state"];
const DIGEST_CHARACTERS = 32;

/** By the path of a file, or the name of a dependency. */
export type RuleDigests = Readonly<Record<string, string>>;

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, DIGEST_CHARACTERS);
}

/** Whether a formatter adds this mark when it breaks a line. */
function isOptional(before = "", mark = "", after = ""): boolean {
  if (mark === ",") return /^[)\]}>]$/.test(after);
  if (mark === ";") return after === "}";
  return mark === "|" && /^[=:(<,[?]$/.test(before);
}

/** Whether parentheses hold the whole result of a function. The linter forbids the comma operator inside them. */
function enclosesResult(before = "", first = "", after = ""): boolean {
  return (before === " return " || (before === "=>" && first !== "{")) && /^[;,)\]}]$/.test(after);
}

function textOf({ kind, value }: Token): string {
  if (kind === "text") return JSON.stringify(value);
  // Without the spaces, `a++ + b` would equal `a + ++b`.
  return kind === "word" || value === "++" || value === "--" ? ` ${value} ` : value;
}

/** The code without comments and formatting. */
function canonicalCode(file: TreeFile): string {
  const all = tokensOf(file).flatMap((it) => (it.kind === "comment" ? [] : textOf(it)));
  const code = all.filter((it, at) => !isOptional(all[at - 1], it, all[at + 1]));
  const opened: number[] = [];
  for (const [at, it] of code.entries()) {
    if (it === "(") opened.push(at);
    const start = it === ")" ? opened.pop() : undefined;
    if (start !== undefined && enclosesResult(code[start - 1], code[start + 1], code[at + 1]))
      [code[start], code[at]] = ["", ""];
  }
  return code.join("");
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

export function ruleDigests(root: string): RuleDigests {
  const read = (path: string) => readFileSync(join(root, path), "utf8");
  const files = globSync(RULE_FILES, { cwd: root, exclude: OTHER_FILES })
    .map((it) => it.replaceAll(sep, "/"))
    .map((path) => [path, digestOf(canonicalCode({ path, text: read(path) }))] as const);
  const dependencies = RULE_PACKAGES.flatMap((it) => lockedDependencies(read("pnpm-lock.yaml"), it));
  return Object.fromEntries([...files, ...dependencies].sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function totalDigest(digests: RuleDigests): string {
  return digestOf(JSON.stringify(digests));
}
