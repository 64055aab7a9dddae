/** The domains of the selected network, for the help. This file needs no node and loads no other package. */
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { DOMAINS } from "./domains.ts";
import type { GlobalOptions } from "./session/session.ts";
import type { Io } from "./terminal/io.ts";

export interface KnownDomains {
  readonly disabled: readonly string[];
  /** The file for the list that was last read from the chain. Absent if the genesis disables nothing. */
  readonly path?: string;
}

/** The help must work with a missing or damaged file. The commands that need the file report it. */
function jsonIn(path: string): unknown {
  try {
    // A pipe can be read only once, and the command needs its content.
    return statSync(path).isFile() ? JSON.parse(readFileSync(path, "utf8")) : undefined;
  } catch {
    return undefined;
  }
}

function member(json: unknown, name: unknown): unknown {
  return Object.entries(json ?? {}).find(([key]) => key === name)?.[1];
}

export function domainsOfChain(home: string, genesis: unknown): KnownDomains {
  const enabled = member(member(genesis, "body"), "domains");
  if (!Array.isArray(enabled)) return { disabled: [] };
  const disabled = DOMAINS.filter((it) => it.isOptional && !enabled.includes(it.name)).map((it) => it.name);
  if (disabled.length === 0) return { disabled };
  // The chain id would need the codec.
  const digest = createHash("sha256").update(JSON.stringify(genesis)).digest("hex");
  const path = join(home, "disabled-domains", `${digest}.json`);
  const latest = jsonIn(path);
  return { path, disabled: Array.isArray(latest) ? disabled.filter((it) => latest.includes(it)) : disabled };
}

/** Finds the main chain's genesis in the same order as `Session`. Without one, no domain is disabled. */
export function domainsOfNetwork({ env, homeDirectory }: Io, options: GlobalOptions = {}): KnownDomains {
  const root = options.home ?? env["TOUCHMARK_HOME"] ?? join(homeDirectory, ".touchmark");
  const saved = jsonIn(join(root, "networks.json"));
  const name = options.network ?? env["TOUCHMARK_NETWORK"] ?? member(saved, "inUse");
  const network = member(member(saved, "networks"), name);
  const home = `${member(network, "home") ?? root}`;
  if (options.trust !== undefined) return domainsOfChain(home, jsonIn(options.trust));
  if (network !== undefined) return domainsOfChain(home, member(network, "genesis"));
  return domainsOfChain(
    home,
    jsonIn(join(home, "genesis.json")) ?? jsonIn(join(home, "config/genesis.json")),
  );
}
