import { SyntaxKind } from "typescript/unstable/ast";
import { createScanner, type Scanner } from "typescript/unstable/ast/scanner";
import { withoutJsx } from "./jsx.ts";

/**
 * Tokenizes TypeScript with the compiler's scanner. Without a parser, the scanner cannot distinguish division
 * from a regular expression, or the end of a template expression from a closing brace. This file decides from
 * the previous token and a stack of open brackets. A slash that is still ambiguous becomes an `unclear` token
 * and is reported, because a wrong guess would hide the code after it.
 */
export interface Token {
  readonly kind: "word" | "text" | "comment" | "mark" | "unclear";
  /** The source text. For a string, its value without the quotes. */
  readonly value: string;
  /** Starts at 1. */
  readonly line: number;
}

const STRINGS: ReadonlySet<SyntaxKind> = new Set([
  SyntaxKind.StringLiteral,
  SyntaxKind.NoSubstitutionTemplateLiteral,
  SyntaxKind.TemplateHead,
  SyntaxKind.TemplateMiddle,
  SyntaxKind.TemplateTail,
]);
const COMMENTS: ReadonlySet<SyntaxKind> = new Set([
  SyntaxKind.SingleLineCommentTrivia,
  SyntaxKind.MultiLineCommentTrivia,
]);
const SPACE: ReadonlySet<SyntaxKind> = new Set([
  SyntaxKind.WhitespaceTrivia,
  SyntaxKind.NewLineTrivia,
  SyntaxKind.ConflictMarkerTrivia,
]);
/** A slash after one of these tokens is a division. */
const VALUE_ENDS: ReadonlySet<SyntaxKind> = new Set([
  SyntaxKind.NumericLiteral,
  SyntaxKind.BigIntLiteral,
  SyntaxKind.StringLiteral,
  SyntaxKind.NoSubstitutionTemplateLiteral,
  SyntaxKind.TemplateTail,
  SyntaxKind.RegularExpressionLiteral,
  SyntaxKind.CloseBracketToken,
  SyntaxKind.ThisKeyword,
  SyntaxKind.SuperKeyword,
  SyntaxKind.PlusPlusToken,
  SyntaxKind.MinusMinusToken,
]);
/** A statement follows the parentheses after these keywords, so a slash there starts a regular expression. */
const STATEMENT_KEYWORDS: ReadonlySet<string> = new Set(["if", "while", "for", "with"]);
/** Contextual keywords: each can be an identifier or can precede a value. */
const CONTEXTUAL_KEYWORDS: ReadonlySet<string> = new Set(["of", "await", "yield"]);

/** How a slash would be read if it were the next token. */
type Slash = "divides" | "begins" | "unclear";

class Tokenizer {
  readonly tokens: Token[] = [];
  readonly #scanner: Scanner;
  readonly #braces: ("block" | "hole")[] = [];
  /** For each open parenthesis, how to read a slash after the matching closing one. */
  readonly #brackets: Slash[] = [];
  #slash: Slash = "begins";
  /** The previous two tokens, ignoring comments. */
  #previous: Token | undefined;
  #secondPrevious: Token | undefined;
  #line = 1;

  constructor(text: string) {
    this.#scanner = createScanner(false, undefined, text);
  }

  run(): readonly Token[] {
    for (let kind = this.#scan(); kind !== SyntaxKind.EndOfFile; kind = this.#scan()) this.#consume(kind);
    return this.tokens;
  }

  #add(kind: Token["kind"], value: string): void {
    const token = { kind, value, line: this.#line };
    this.tokens.push(token);
    if (kind === "comment") return;
    this.#secondPrevious = this.#previous;
    this.#previous = token;
  }

  /** Scans one token, resolving slashes and template braces. */
  #scan(): SyntaxKind {
    const scanner = this.#scanner;
    const kind = scanner.scan();
    if (kind === SyntaxKind.SlashToken || kind === SyntaxKind.SlashEqualsToken) {
      if (this.#slash === "unclear") this.#add("unclear", "/");
      return this.#slash === "divides" ? kind : scanner.reScanSlashToken();
    }
    if (kind === SyntaxKind.TemplateHead) this.#braces.push("hole");
    else if (kind === SyntaxKind.OpenBraceToken) this.#braces.push("block");
    else if (kind === SyntaxKind.CloseBraceToken && this.#braces.pop() === "hole") {
      const part = scanner.reScanTemplateToken(false);
      if (part === SyntaxKind.TemplateMiddle) this.#braces.push("hole");
      return part;
    }
    return kind;
  }

  #consume(kind: SyntaxKind): void {
    const scanner = this.#scanner;
    const source = scanner.getTokenText();
    if (COMMENTS.has(kind)) this.#add("comment", source);
    else if (!SPACE.has(kind)) {
      const isWord = scanner.isIdentifier() || scanner.isReservedWord();
      this.#slash = this.#slashAfter(kind, isWord);
      // Use the token value, because an identifier can contain Unicode escapes.
      if (STRINGS.has(kind)) this.#add("text", scanner.getTokenValue());
      else if (isWord) this.#add("word", scanner.getTokenValue());
      else this.#add("mark", source);
    }
    this.#line += source.split("\n").length - 1;
  }

  #slashAfter(kind: SyntaxKind, isWord: boolean): Slash {
    if (kind === SyntaxKind.OpenParenToken) {
      this.#brackets.push(this.#slashAfterParentheses());
      return "begins";
    }
    if (kind === SyntaxKind.CloseParenToken) return this.#brackets.pop() ?? "unclear";
    // A slash starts a regular expression after a block, but is a division after an object literal.
    if (kind === SyntaxKind.CloseBraceToken) return "unclear";
    if (!isWord) return VALUE_ENDS.has(kind) ? "divides" : "begins";
    if (isMember(this.#previous)) return "divides";
    if (CONTEXTUAL_KEYWORDS.has(this.#scanner.getTokenValue())) return "unclear";
    return this.#scanner.isIdentifier() || VALUE_ENDS.has(kind) ? "divides" : "begins";
  }

  #slashAfterParentheses(): Slash {
    const head = this.#previous;
    if (head?.kind !== "word" || isMember(this.#secondPrevious)) return "divides";
    // `for await (…)` or `await (…)`.
    if (head.value === "await") return "unclear";
    return STATEMENT_KEYWORDS.has(head.value) ? "begins" : "divides";
  }
}

/** Whether the token after this one is a property name. */
function isMember(before: Token | undefined): boolean {
  return before?.kind === "mark" && (before.value === "." || before.value === "?.");
}

/** The path decides whether the text may contain JSX. */
export function tokensOf(text: string, path = ""): readonly Token[] {
  return new Tokenizer(path.endsWith(".tsx") ? withoutJsx(text) : text).run();
}
