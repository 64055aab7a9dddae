/**
 * Pure packages must compute the same result on every host. The compiler hides platform types from them. The
 * linter denies platform globals, Node modules and engine-dependent properties. This rule covers the remaining
 * gaps: `declare` statements, `async` code and the `**` operator.
 */
import { type Token, tokensOf } from "./tokens.ts";
import { type Finding, isTypeScript, type Tree, type TreeFile } from "./tree.ts";

/** Packages that run in browsers and in the simulator. They must not use Node APIs. */
const PURE_PACKAGES: ReadonlySet<string> = new Set(["core", "consensus", "simulator", "engine", "state"]);
const DECLARATION_KEYWORDS: ReadonlySet<string> = new Set([
  "abstract",
  "async",
  "class",
  "const",
  "enum",
  "function",
  "global",
  "let",
  "module",
  "namespace",
  "var",
]);

function isPureSource(path: string): boolean {
  const [top, name, part] = path.split("/");
  return top === "packages" && part === "src" && PURE_PACKAGES.has(name ?? "") && isTypeScript(path);
}

/** `declare const mark: unique symbol` only defines a type brand, so it is allowed. */
function isUniqueSymbol(code: readonly Token[], at: number): boolean {
  const words = code.slice(at + 3, at + 6).map((token) => token.value);
  return words.join(" ") === ": unique symbol";
}

function checkPower(code: readonly Token[], at: number): string | undefined {
  const isPower = code[at]?.kind === "mark" && /^\*\*=?$/.test(code[at].value);
  return isPower ? "engines may approximate powers: multiply, or shift a bigint" : undefined;
}

function checkKeyword(code: readonly Token[], at: number): string | undefined {
  const { kind, value } = code[at] ?? {};
  const [before, next] = [code[at - 1]?.value, code[at + 1]];
  if (kind !== "word" || before === "." || before === "?." || next?.value === ":") return undefined;
  if (value === "async" || value === "await") return "pure code must be synchronous: return an effect";
  const isDeclared = value === "declare" && next?.kind === "word" && DECLARATION_KEYWORDS.has(next.value);
  // `declare module "NAME"` only adds to the types of another module of the repository.
  const isAugmentation = next?.value === "module" && /^(?:\.|@touchmark\/)/.test(code[at + 2]?.value ?? "");
  if (!isDeclared || isAugmentation || isUniqueSymbol(code, at)) return undefined;
  return "declare hides the use of a global: pass the value as an argument";
}

function checkFile(file: TreeFile): readonly Finding[] {
  const { path } = file;
  const code = tokensOf(file).filter((token) => token.kind !== "comment");
  return code.flatMap(({ line }, at) => {
    const message = checkKeyword(code, at) ?? checkPower(code, at);
    return message === undefined ? [] : [{ path, line, rule: "purity", message }];
  });
}

export function checkPurity(tree: Tree): readonly Finding[] {
  return tree.filter((file) => isPureSource(file.path)).flatMap(checkFile);
}
