/** Checks that the ledger's domains declare their dependencies. */
import { posix } from "node:path";
import { importsOf } from "./imports.ts";
import { type Token, tokensOf } from "./tokens.ts";
import { type Finding, isPackageSource, isTypeScript, type Tree, type TreeFile } from "./tree.ts";

const LEDGER_DIRECTORY = /^packages\/(?:engine|state)\/src\/modules\/([^/]+)\//;

function codeOf(file: TreeFile): readonly Token[] {
  return tokensOf(file).filter((it) => it.kind !== "comment");
}

/** Each target is a path in the repository, or a package's entry point. */
function targetsOf(path: string, code: readonly Token[]): readonly { target: string; line: number }[] {
  return importsOf(code).map(({ specifier = "", line }) => ({
    target: specifier.startsWith(".") ? posix.join(posix.dirname(path), specifier) : specifier,
    line,
  }));
}

function ledgerDirectoryOf(path: string): string | undefined {
  return LEDGER_DIRECTORY.exec(path)?.[1];
}

/** Imports through `shared` need no check: importing a domain from there would be a cycle. */
function checkDependencies(sources: Tree): readonly Finding[] {
  const ledger = sources.filter((it) => LEDGER_DIRECTORY.test(it.path));
  const edges = ledger.map((file) => ({
    from: ledgerDirectoryOf(file.path),
    to: targetsOf(file.path, codeOf(file)).flatMap((it) => ledgerDirectoryOf(it.target) ?? []),
  }));
  const declarations = ledger.filter((it) => it.path.endsWith("/domain.ts"));
  const domains = declarations.flatMap((it) => ledgerDirectoryOf(it.path) ?? []).sort();
  return declarations.flatMap(({ path, text }) => {
    const name = posix.basename(posix.dirname(path));
    const reached = new Set(edges.filter((it) => it.from === name).flatMap((it) => it.to));
    const imported = domains.filter((it) => it !== name && reached.has(it)).join(", ");
    const declared = (/dependsOn: \[([^\]]*)\]/.exec(text)?.[1]?.match(/[\w-]+/g) ?? []).sort().join(", ");
    const message = `dependsOn is [${declared}], but ${name} imports [${imported}]: make them agree`;
    return declared === imported ? [] : [{ path, line: 1, rule: "domains", message }];
  });
}

export function checkDomains(tree: Tree): readonly Finding[] {
  const sources = tree.filter(({ path }) => isPackageSource(path) && isTypeScript(path));
  return checkDependencies(sources);
}
