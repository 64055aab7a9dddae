/** Reads which packages, entry points and exports are beta from their declarations. */
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { OPTIONAL_DOMAIN_NAMES, OPTIONAL_DOMAINS } from "@touchmark/state";
import { ROOT, readManifest } from "../../scripts/release/checkout.ts";

const PACKAGES = join(ROOT, "packages");
const TAGGED_EXPORT = /@beta\s*\*\/\s*export (?:async )?\w+ (\w+)/g;

export const BETA_PACKAGES: readonly string[] = globSync("*/package.json", { cwd: PACKAGES })
  .map((it) => it.slice(0, it.indexOf("/")))
  .filter((it) => readManifest(join(PACKAGES, it)).stability === "beta")
  .sort();

/** Such as "channel" and "rateCard". */
const BETA_NOUNS: readonly string[] = OPTIONAL_DOMAINS.flatMap((it) => it.manifests).flatMap((it) =>
  Object.keys(it.commands),
);

export function isBetaEntry(specifier: string): boolean {
  return OPTIONAL_DOMAIN_NAMES.includes(basename(specifier));
}

/** A metric or a setting of an optional domain starts with the domain's name or with one of its nouns. */
export function hasBetaPrefix(name: string): boolean {
  const words = name.replace(/^touchmark_/, "").replaceAll(/[._-]/g, " ");
  const prefixes = [...OPTIONAL_DOMAIN_NAMES, ...BETA_NOUNS].map((it) => it.replaceAll(/[A-Z]/g, " $&"));
  return prefixes.some((it) => words.startsWith(`${it.toLowerCase()} `));
}

/** The exports whose comment ends with `@beta`. An optional domain's export in a stable entry point needs it. */
export function betaExportsOf(name: string): readonly string[] {
  return globSync(join(PACKAGES, name, "{src,native}/**/*.ts"))
    .flatMap((file) => [...readFileSync(file, "utf8").matchAll(TAGGED_EXPORT)])
    .flatMap((match) => match[1] ?? []);
}
