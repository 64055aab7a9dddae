/** Finds the code that each `migrated` record runs. A record can keep its old format for ever, so that code is final. */
import { type ESTree, parseSync, Visitor } from "rolldown/utils";
import type { Tree, TreeFile } from "../tidy/tree.ts";
import { canonicalCode } from "./canonical-code.ts";

/** Separates a file from the name of one of its migrations. */
export const MIGRATION_MARK = "#migration-";
const CALLS_MIGRATED = /\bmigrated\s*[(<]/;

interface Code {
  readonly file: TreeFile;
  readonly node: ESTree.Node;
}

interface Scope {
  readonly program: ESTree.Program;
  /** The constants and functions at the top level. */
  readonly declared: ReadonlyMap<string, ESTree.Node>;
  /** The exported name of each import, by its local name. */
  readonly imported: ReadonlyMap<string, string>;
}

const scopes = new WeakMap<TreeFile, Scope>();

function declarationsOf(statement: ESTree.Node): (readonly [string, ESTree.Node])[] {
  const node = statement.type === "ExportNamedDeclaration" ? statement.declaration : statement;
  if (node?.type === "FunctionDeclaration" && node.id !== null) return [[node.id.name, node]];
  if (node?.type !== "VariableDeclaration") return [];
  return node.declarations.flatMap(({ id, init }) =>
    id.type === "Identifier" && init !== null ? [[id.name, init] as const] : [],
  );
}

function importsOf(statement: ESTree.Node): (readonly [string, string])[] {
  if (statement.type !== "ImportDeclaration") return [];
  return statement.specifiers.flatMap((specifier) => {
    if (specifier.type !== "ImportSpecifier" || specifier.imported.type !== "Identifier") return [];
    return [[specifier.local.name, specifier.imported.name] as const];
  });
}

function scopeOf(file: TreeFile): Scope {
  const known = scopes.get(file);
  if (known !== undefined) return known;

  const { program } = parseSync(file.path, file.text);
  const declared = new Map(program.body.flatMap(declarationsOf));
  const imported = new Map(program.body.flatMap(importsOf));
  const scope = { program, declared, imported };
  scopes.set(file, scope);
  return scope;
}

/** The names that the code reads. It leaves out the names of properties, and the names in types. */
function namesIn({ file, node }: Code): readonly string[] {
  const names = new Map<number, string>();
  const ignored: ESTree.Node[] = [];
  new Visitor({
    Identifier({ start, end, name }) {
      if (start >= node.start && end <= node.end) names.set(start, name);
    },
    MemberExpression({ computed, property }) {
      if (!computed) ignored.push(property);
    },
    Property({ computed, shorthand, key }) {
      if (!computed && !shorthand) ignored.push(key);
    },
    TSTypeAnnotation: (annotation) => void ignored.push(annotation),
  }).visit(scopeOf(file).program);

  const isIgnored = (offset: number) => ignored.some((it) => it.start <= offset && offset < it.end);
  return [...names].filter(([offset]) => !isIgnored(offset)).map(([, name]) => name);
}

/** An import is resolved by its name, so a declaration can move to another file. */
function resolve(tree: Tree, file: TreeFile, name: string): Code[] {
  const { declared, imported } = scopeOf(file);
  const own = declared.get(name);
  if (own !== undefined) return [{ file, node: own }];

  const exported = imported.get(name);
  if (exported === undefined) return [];
  const exports = new RegExp(`^export (?:const|function) ${exported}\\b`, "m");
  return tree.filter((it) => exports.test(it.text)).flatMap((it) => resolve(tree, it, exported));
}

/** The function, followed by every constant and function of the tree that it uses, directly or not. */
function codeUsedBy(tree: Tree, migration: Code): string {
  const used = new Map([[migration.node, migration]]);
  // The iterator also visits the entries that the loop adds.
  for (const code of used.values()) {
    for (const found of namesIn(code).flatMap((name) => resolve(tree, code.file, name))) {
      used.set(found.node, found);
    }
  }

  const texts = [...used.values()].map(({ file, node }) =>
    canonicalCode({ path: file.path, text: `(${file.text.slice(node.start, node.end)})` }),
  );
  return texts.join("\n");
}

function migrationsIn(file: TreeFile): Code[] {
  const found: Code[] = [];
  new Visitor({
    CallExpression({ callee, arguments: [, , migrate] }) {
      const name = callee.type === "MemberExpression" ? callee.property : callee;
      const isMigrated = name.type === "Identifier" && name.name === "migrated";
      if (isMigrated && migrate !== undefined) found.push({ file, node: migrate });
    },
  }).visit(scopeOf(file).program);
  return found;
}

/** The canonical code of each migration, by its file and its position there. */
export function migrationCode(tree: Tree): (readonly [name: string, code: string])[] {
  const files = tree.filter((it) => CALLS_MIGRATED.test(it.text));
  return files.flatMap((file) =>
    migrationsIn(file).map(
      (it, at) => [`${file.path}${MIGRATION_MARK}${at + 1}`, codeUsedBy(tree, it)] as const,
    ),
  );
}
