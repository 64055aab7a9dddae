/**
 * L-6: finds the refusal codes that each operation and timer can reach, by following names through the ledger's
 * source. It ignores conditions, so it can report a code that never occurs, but it finds every
 * code that is written as a string in a function that the handler can call.
 */
import { posix } from "node:path";
import { must } from "@touchmark/core";
import { type Token, tokensOf } from "../../scripts/tidy/tokens.ts";
import type { Tree, TreeFile } from "../../scripts/tidy/tree.ts";

interface Declaration {
  readonly path: string;
  readonly name: string;
  readonly tokens: readonly Token[];
}

interface ReachedCode {
  readonly code: string;
  /** The functions from the handler to the one that names the code. */
  readonly via: readonly string[];
}

export const ENGINE_INDEX = "engine/src/index.ts";

const DECLARING = ["function", "const", "let", "class"];
const STARTING = [...DECLARING, "import", "export", "type", "interface"];

function depthChange({ kind, value }: Token): number {
  return kind === "mark" ? Number("([{".includes(value)) - Number(")]}".includes(value)) : 0;
}

/** The index of the comma or bracket that ends the value at `start`. */
function endOf(tokens: readonly Token[], start: number): number {
  let depth = 0;
  for (let at = start; at < tokens.length; at++) {
    const token = tokens[at];
    depth += token === undefined ? 0 : depthChange(token);
    if (depth < 0 || (depth === 0 && token?.kind === "mark" && token.value === ",")) return at;
  }
  return tokens.length;
}

/** The formatter starts every top-level statement, and nothing else, with a keyword in the first column. */
function statementsOf(file: TreeFile): readonly (readonly Token[])[] {
  const lines = file.text.split("\n");
  const statements: Token[][] = [];
  let line = 0;
  for (const token of tokensOf(file).filter((it) => it.kind !== "comment")) {
    const isFirst = token.line !== line && lines[token.line - 1]?.startsWith(token.value) === true;
    if (isFirst && STARTING.includes(token.value)) statements.push([]);
    statements.at(-1)?.push(token);
    line = token.line;
  }
  return statements;
}

class Sources {
  readonly declarations = new Map<string, Declaration>();
  /** From `path#name` to the imported or re-exported `path#name`. A namespace has the name `*`. */
  private readonly aliases = new Map<string, string>();
  /** The files that the engine's entry point exports in full. */
  private readonly exportedFiles: string[] = [];

  constructor(tree: Tree) {
    for (const file of tree) for (const tokens of statementsOf(file)) this.add(file.path, tokens);
    for (const [key, { path, name }] of this.declarations)
      if (this.exportedFiles.includes(path)) this.aliases.set(`${ENGINE_INDEX}#${name}`, key);
  }

  private add(path: string, tokens: readonly Token[]): void {
    const words = tokens.filter((it) => it.kind === "word" || it.value === "*").map((it) => it.value);
    const [keyword = "", first = "", second = ""] = words[0] === "export" ? words.slice(1) : words;
    if (DECLARING.includes(keyword)) {
      const name = first === "*" ? second : first;
      this.declarations.set(`${path}#${name}`, { path, name, tokens });
    } else if (words.at(-1) === "from") {
      const specifier = tokens.findLast((it) => it.kind === "text")?.value ?? "";
      const source =
        specifier === "@touchmark/engine" ? ENGINE_INDEX : posix.join(posix.dirname(path), specifier);
      if (path === ENGINE_INDEX && words.includes("*")) this.exportedFiles.push(source);
      for (const [i, word] of words.entries())
        this.aliases.set(`${path}#${word}`, `${source}#${words[i - 1] === "as" ? words[i - 2] : word}`);
    }
  }

  resolve(key: string, member: string | undefined): Declaration | undefined {
    const alias = this.aliases.get(key);
    if (alias === undefined) return this.declarations.get(key);
    return this.resolve(alias.endsWith("#*") ? `${alias.slice(0, -1)}${member}` : alias, undefined);
  }
}

function isHandler({ tokens }: Declaration): boolean {
  const at = tokens.findIndex((it) => it.kind === "mark" && it.value === "=");
  return tokens[at + 2]?.value === "(" && ["operation", "timer"].includes(tokens[at + 1]?.value ?? "");
}

/** `Context.runAction` can call any handler of an action. */
function hasActions({ tokens }: Declaration): boolean {
  return tokens.some((it) => it.value === "actionHandler");
}

/** Leaves out the declared codes, and the steps whose refusal `attempt` returns and the caller does not repeat. */
function codeOf({ tokens }: Declaration): readonly Token[] {
  const repeats = tokens.some((it, i) => it.value === "refuse" && tokens[i + 4]?.value === "code");
  const kept: Token[] = [];
  for (let at = 0; at < tokens.length; at++) {
    const [token, next] = [tokens[at], tokens[at + 1]?.value];
    const isSkipped = token?.value === "codes" ? next === ":" : token?.value === "attempt" && !repeats;
    if (isSkipped) at = endOf(tokens, at + 2);
    else if (token !== undefined) kept.push(token);
  }
  return kept;
}

interface References {
  readonly codes: string[];
  readonly targets: Declaration[];
}

function findReferences(sources: Sources, declaration: Declaration, codes: ReadonlySet<string>): References {
  const found: References = { codes: [], targets: [] };
  const tokens = codeOf(declaration);
  for (const [at, { kind, value }] of tokens.entries()) {
    const [previous, next] = [tokens[at - 1]?.value, tokens[at + 1]?.value];
    const isCode = kind === "text" && codes.has(value) && previous !== "===" && previous !== "!==";
    if (isCode) found.codes.push(value);
    if (value === "runAction") found.targets.push(...[...sources.declarations.values()].filter(hasActions));
    const isProperty = previous === "." || previous === "?." || (next === ":" && previous !== "?");
    if (kind !== "word" || isProperty) continue;
    const target = sources.resolve(`${declaration.path}#${value}`, tokens[at + 2]?.value);
    // A handler is only named, to set it as a timer, unless its definition is copied.
    if (target !== undefined && (!isHandler(target) || previous === "...")) found.targets.push(target);
  }
  return found;
}

function reach(
  references: ReadonlyMap<Declaration, References>,
  handler: Declaration,
): readonly ReachedCode[] {
  const found: ReachedCode[] = [];
  const paths = new Map<Declaration, readonly string[]>([[handler, []]]);
  for (const [declaration, via] of paths) {
    const { codes, targets } = must(references.get(declaration), "a declaration's references");
    for (const code of codes) found.push({ code, via });
    for (const target of targets) if (!paths.has(target)) paths.set(target, [...via, target.name]);
  }
  return found;
}

/** Every handler in `tree`, with those of `codes` that it can reach. */
export function reachedCodes(tree: Tree, codes: ReadonlySet<string>) {
  const sources = new Sources(tree);
  const declarations = [...sources.declarations.values()];
  const references = new Map(declarations.map((it) => [it, findReferences(sources, it, codes)]));
  return declarations.filter(isHandler).map((handler) => ({
    /** The wire number, which the definition states literally. */
    number: Number(
      handler.tokens[handler.tokens.findIndex((it) => it.value === "number") + 2]?.value.replaceAll("_", ""),
    ),
    isTimer: handler.tokens.some((it, i) => it.value === "timer" && handler.tokens[i - 1]?.value === "="),
    reached: reach(references, handler),
  }));
}
