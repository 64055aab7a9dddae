/** Checks that the ledger's domains declare their dependencies, and that the domains of `tasks` do not reverse them. */
import { posix } from "node:path";
import { importsOf } from "./imports.ts";
import { type Token, tokensOf } from "./tokens.ts";
import { type Finding, isPackageSource, isTypeScript, type Tree, type TreeFile } from "./tree.ts";

const LEDGER_DIRECTORY = /^packages\/(?:engine|state)\/src\/modules\/([^/]+)\//;
const TASKS_DIRECTORY = /^packages\/tasks\/src\/domains\/([^/]+)\//;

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

function declaredDependencies({ text }: TreeFile): readonly string[] {
  return /dependsOn: \[([^\]]*)\]/.exec(text)?.[1]?.match(/[\w-]+/g) ?? [];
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
  return declarations.flatMap((declaration) => {
    const { path } = declaration;
    const name = posix.basename(posix.dirname(path));
    const reached = new Set(edges.filter((it) => it.from === name).flatMap((it) => it.to));
    const imported = domains.filter((it) => it !== name && reached.has(it)).join(", ");
    const declared = declaredDependencies(declaration).toSorted().join(", ");
    const message = `dependsOn is [${declared}], but ${name} imports [${imported}]: make them agree`;
    return declared === imported ? [] : [{ path, line: 1, rule: "domains", message }];
  });
}

/** The domains that each domain of the ledger builds on, directly or through others. */
function foundationsOf(sources: Tree): ReadonlyMap<string | undefined, ReadonlySet<string>> {
  const declarations = sources.filter(
    ({ path }) => LEDGER_DIRECTORY.test(path) && path.endsWith("/domain.ts"),
  );
  const isInEngine = (file: TreeFile) => file.path.startsWith("packages/engine/");
  const engineDomains = declarations.filter(isInEngine).flatMap((it) => ledgerDirectoryOf(it.path) ?? []);

  // Every domain of `state` builds on those of the engine, without declaring it.
  const foundations = new Map(
    declarations.map((file) => {
      const implied = isInEngine(file) ? [] : engineDomains;
      return [ledgerDirectoryOf(file.path), new Set([...implied, ...declaredDependencies(file)])];
    }),
  );

  // A loop over a set also visits the elements that it adds.
  for (const reached of foundations.values()) {
    for (const domain of reached) {
      for (const next of foundations.get(domain) ?? []) reached.add(next);
    }
  }
  return foundations;
}

/** Domains that are unrelated in the ledger may import each other in either direction, but not in a cycle. */
function checkDirection(sources: Tree): readonly Finding[] {
  const foundations = foundationsOf(sources);
  return sources.flatMap((file) => {
    const { path } = file;
    const from = TASKS_DIRECTORY.exec(path)?.[1];
    if (from === undefined) return [];

    return targetsOf(path, codeOf(file)).flatMap(({ target, line }) => {
      const to = TASKS_DIRECTORY.exec(target)?.[1];
      if (!foundations.get(to)?.has(from)) return [];
      const message = `${from} imports ${to}, but in the ledger ${to} builds on ${from}: move the code to src/shared`;
      return [{ path, line, rule: "domains", message }];
    });
  });
}

export function checkDomains(tree: Tree): readonly Finding[] {
  const sources = tree.filter(({ path }) => isPackageSource(path) && isTypeScript(path));
  return [...checkDependencies(sources), ...checkDirection(sources)];
}
