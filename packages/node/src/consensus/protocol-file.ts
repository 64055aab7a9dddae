/** Loads a consensus fork (docs/guide/forking-consensus.md). */
import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import * as consensus from "@touchmark/consensus";
import * as internal from "@touchmark/consensus/internal";
import * as core from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { NodeError } from "../runtime/errors.ts";

export interface LoadedFork extends consensus.Fork {
  /** P-21: peers must have the same id. That of the standard protocol is empty. */
  readonly forkId: string;
}

const SCHEME = "touchmark-package:";
/** A release archive has these packages only inside its bundles, so a fork is linked to the node's own copies. */
const PACKAGES = new Map<string, object>([
  [`${SCHEME}@touchmark/consensus`, consensus],
  [`${SCHEME}@touchmark/consensus/internal`, internal],
  [`${SCHEME}@touchmark/core`, core],
]);
const ID_BYTES = 8;
const FORK_ID = /^[\w.-]{0,32}$/;

function invalid(detail: string): NodeError {
  return new NodeError("CONFIG_INVALID", { at: "consensus.protocol", detail });
}

/** Returns the exports of the file, and the URLs of all files that it consists of. */
async function importLinked(entry: string) {
  const files = new Set<string>();
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const isInFork = specifier === entry || files.has(context.parentURL ?? "");
      const url = isInFork ? SCHEME + specifier : specifier;
      if (PACKAGES.has(url)) return { url, shortCircuit: true };
      const resolved = next(specifier, context);
      if (!isInFork || !resolved.url.startsWith("file:")) return resolved;
      files.add(resolved.url);
      // `npm init` marks a directory as CommonJS.
      return resolved.url.endsWith(".ts") ? { ...resolved, format: "module-typescript" } : resolved;
    },
    load(url, context, next) {
      const linked = PACKAGES.get(url);
      if (linked === undefined) return next(url, context);
      const names = Object.keys(linked).join(", ");
      const source = `export let ${names}; export default ($) => { ({ ${names} } = $); };`;
      return { format: "module", source, shortCircuit: true };
    },
  });
  try {
    for (const [url, linked] of PACKAGES) (await import(url)).default(linked);
    return { exported: await import(entry), files };
  } finally {
    hooks.deregister();
  }
}

function digestOf(files: ReadonlySet<string>): string {
  const digests = [...files].map((url) => nativeHasher.sha256(readFileSync(new URL(url))));
  const digest = nativeHasher.sha256(core.concatBytes(...digests.sort(core.compareBytes)));
  return core.bytesToHex(digest.subarray(0, ID_BYTES));
}

/** A node can restart within its process, which keeps the code that it has imported. */
const loaded = new Map<string, LoadedFork>([["", { forkId: "" }]]);

/** An empty path selects Touchmark's own protocol. */
export async function loadFork(path: string): Promise<LoadedFork> {
  const known = loaded.get(path);
  if (known !== undefined) return known;

  const { exported, files } = await importLinked(pathToFileURL(path).href).catch((cause: unknown) => {
    throw invalid(`cannot load ${path}: ${cause}`);
  });
  const defect = consensus.findForkDefect(exported);
  if (defect !== undefined) throw invalid(`${path} ${defect}`);

  const { rules, createReplica, forkId = digestOf(files) } = exported;
  if (typeof forkId !== "string" || !FORK_ID.test(forkId)) {
    throw invalid(`the forkId of ${path} must be a string of at most 32 letters, digits, dots and hyphens`);
  }

  const fork = { rules, createReplica, forkId };
  loaded.set(path, fork);
  return fork;
}

/** A committee of each size that votes can lead to, with arbitrary keys. */
function sampleCommittees(): readonly consensus.Committee[] {
  const keys = Array.from(
    { length: consensus.VALIDATORS_MAX },
    (_, i): Uint8Array => nativeHasher.sha256(Uint8Array.of(i)),
  )
    .filter(consensus.isValidatorKey)
    .sort(core.compareBytes);
  return keys.map((_, i) => new consensus.Committee(core.Epoch.of(i + 1), keys.slice(0, i + 1)));
}

/** P-20: refuses an election that would stall the chain. */
export function checkElections(
  { election, upgrades }: consensus.Rules,
  replica: object,
  committee: consensus.Committee,
): void {
  if (replica instanceof consensus.Replica && replica.rules.election !== election) {
    throw invalid("the replica uses an election that the fork does not declare. Export its rules as `rules`");
  }
  for (const declared of [election, ...upgrades.flatMap((upgrade) => upgrade.election ?? [])]) {
    if (declared === consensus.roundRobin) continue;
    for (const electorate of [committee, ...sampleCommittees()]) {
      const defect = consensus.findElectionDefect(declared, electorate);
      if (defect !== undefined) throw invalid(defect);
    }
  }
}
