import { checkCycles } from "./cycles.ts";
import { checkDomains } from "./domains.ts";
import { checkExports } from "./exports.ts";
import { checkImports } from "./imports.ts";
import { checkManifests } from "./manifests.ts";
import { checkPurity } from "./purity.ts";
import { checkSizes } from "./sizes.ts";
import { checkSpecRules } from "./spec-rules.ts";
import type { Finding, Rule, Tree } from "./tree.ts";
import { checkWords } from "./words.ts";
import { checkWriters } from "./writers.ts";

const RULES: readonly Rule[] = [
  checkImports,
  checkExports,
  checkCycles,
  checkDomains,
  checkManifests,
  checkPurity,
  checkWriters,
  checkWords,
  checkSizes,
  checkSpecRules,
];

/** Runs every rule and returns the findings sorted by path and line. */
export function findAll(tree: Tree): readonly Finding[] {
  return RULES.flatMap((rule) => rule(tree)).sort((a, b) => comparePaths(a.path, b.path) || a.line - b.line);
}

/** Compares by code unit, so that the order does not depend on the locale. */
function comparePaths(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
