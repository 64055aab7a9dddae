/**
 * Tokenizes TypeScript. The compiler's scanner reads words, punctuation and comments. It cannot tell where a regular
 * expression, a template or JSX text starts, so the parser of rolldown supplies all literals.
 */
import { parseSync, Visitor } from "rolldown/utils";
import { SyntaxKind } from "typescript/ast";
import { createScanner, type Scanner } from "typescript/ast/scanner";
import type { TreeFile } from "./tree.ts";

export interface Token {
  readonly kind: "word" | "text" | "comment" | "mark";
  /** The source text. For a string, its value without the quotes. */
  readonly value: string;
  /** Starts at 1. */
  readonly line: number;
}

interface Span {
  readonly end: number;
  /** Undefined for white space and JSX text. */
  readonly token?: Omit<Token, "line">;
}

const COMMENTS = [SyntaxKind.SingleLineCommentTrivia, SyntaxKind.MultiLineCommentTrivia];
const SPACE = [SyntaxKind.WhitespaceTrivia, SyntaxKind.NewLineTrivia];

/** The literals by their offset. Throws on a syntax error, because the rules would miss the code after it. */
function literalsOf(text: string, path: string): ReadonlyMap<number, Span> {
  const { program, errors } = parseSync(path, text, { sourceType: "module" });
  if (errors[0] !== undefined) throw new SyntaxError(`Cannot parse ${path}: ${errors[0].message}`);
  const literals = new Map<number, Span>();
  const add = (start: number, end: number, kind: Token["kind"], value: string) =>
    void literals.set(start, { end, token: { kind, value } });
  new Visitor({
    Literal(node) {
      if (typeof node.value === "string") add(node.start, node.end, "text", node.value);
      else if ("regex" in node) add(node.start, node.end, "mark", text.slice(node.start, node.end));
    },
    TemplateElement: ({ start, end, value }) => add(start, end, "text", value.cooked ?? value.raw),
    JSXText: ({ start, end }) => void literals.set(start, { end }),
  }).visit(program);
  return literals;
}

function scan(scanner: Scanner, start: number): Span {
  scanner.resetTokenState(start);
  const kind = scanner.scan();
  const end = scanner.getTokenEnd();
  if (SPACE.includes(kind)) return { end };
  // Use the token value, because an identifier can contain Unicode escapes.
  if (scanner.isIdentifier() || scanner.isReservedWord())
    return { end, token: { kind: "word", value: scanner.getTokenValue() } };
  return {
    end,
    token: { kind: COMMENTS.includes(kind) ? "comment" : "mark", value: scanner.getTokenText() },
  };
}

function tokenize(text: string, path: string): readonly Token[] {
  const literals = literalsOf(text, path);
  const scanner = createScanner(false, undefined, text);
  const tokens: Token[] = [];
  for (let at = 0, line = 1; at < text.length;) {
    const { end, token } = literals.get(at) ?? scan(scanner, at);
    if (token !== undefined) tokens.push({ kind: token.kind, value: token.value, line });
    for (; at < end; at++) if (text[at] === "\n") line++;
  }
  return tokens;
}

/** Several rules read each file. */
const cache = new WeakMap<TreeFile, readonly Token[]>();

export function tokensOf(file: TreeFile): readonly Token[] {
  return cache.getOrInsertComputed(file, () => tokenize(file.text, file.path));
}
