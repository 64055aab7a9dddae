import { parseAst } from "rolldown/parseAst";

interface Span {
  readonly type: string;
  readonly start: number;
  readonly end: number;
}

function isSpan(value: object): value is Span {
  return "type" in value && "start" in value && "end" in value;
}

function spansOf(value: unknown): readonly Span[] {
  if (typeof value !== "object" || value === null) return [];
  return [...(isSpan(value) ? [value] : []), ...Object.values(value).flatMap(spansOf)];
}

/**
 * Replaces the text and the slashes of JSX with spaces, because a scanner would read them as strings and regular
 * expressions. The expressions inside JSX stay, and so do all line numbers.
 */
export function withoutJsx(text: string): string {
  const characters = text.split("");
  for (const { type, start, end } of spansOf(parseAst(text, { lang: "tsx" }))) {
    if (type === "JSXOpeningElement" && text[end - 2] === "/") characters[end - 2] = " ";
    if (type !== "JSXText" && !type.startsWith("JSXClosing")) continue;
    for (let at = start; at < end; at++) if (text[at] !== "\n") characters[at] = " ";
  }
  return characters.join("");
}
