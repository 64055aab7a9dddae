/** Reduces a source file to the text that can decide a result. */
import { type ESTree, parseSync, Visitor } from "rolldown/utils";
import { type Token, tokensOf } from "../tidy/tokens.ts";
import type { TreeFile } from "../tidy/tree.ts";

/** The functions whose argument has texts for people, and the properties that hold those texts. */
const DESCRIBED_DECLARATIONS = ["operation", "timer"];
const DESCRIPTIONS = ["description", "who"];
/** Saves parsing most files twice. */
const MAY_HAVE_PROSE = /\b(?:description|who|refusals)\b/;

/** Whether a formatter adds this mark when it breaks a line. */
function isOptional(before = "", mark = "", after = ""): boolean {
  if (mark === ",") return /^[)\]}>]$/.test(after);
  if (mark === ";") return after === "}";
  return mark === "|" && /^[=:(<,[?]$/.test(before);
}

/** Whether parentheses hold the whole result of a function. The linter forbids the comma operator inside them. */
function enclosesResult(before = "", first = "", after = ""): boolean {
  return (before === " return " || (before === "=>" && first !== "{")) && /^[;,)\]}]$/.test(after);
}

function textOf({ kind, value }: Token): string {
  if (kind === "text") return JSON.stringify(value);
  // Without the spaces, `a++ + b` would equal `a + ++b`.
  return kind === "word" || value === "++" || value === "--" ? ` ${value} ` : value;
}

/** The code without comments and formatting. */
export function canonicalCode(file: TreeFile): string {
  const all = tokensOf(file).flatMap((it) => (it.kind === "comment" ? [] : textOf(it)));
  const code = all.filter((it, at) => !isOptional(all[at - 1], it, all[at + 1]));
  const opened: number[] = [];
  for (const [at, it] of code.entries()) {
    if (it === "(") opened.push(at);
    const start = it === ")" ? opened.pop() : undefined;
    if (start !== undefined && enclosesResult(code[start - 1], code[start + 1], code[at + 1]))
      [code[start], code[at]] = ["", ""];
  }
  return code.join("");
}

function propertiesNamed(object: ESTree.Node | undefined, names: readonly string[]): ESTree.Node[] {
  if (object?.type !== "ObjectExpression") return [];
  return object.properties.flatMap((property) => {
    if (property.type !== "Property" || property.key.type !== "Identifier") return [];
    return names.includes(property.key.name) ? [property.value] : [];
  });
}

/** A manifest declares a refusal as `CODE: [number, message, advice]`. A receipt contains only the number. */
function refusalTexts(refusals: ESTree.Node): ESTree.Node[] {
  if (refusals.type !== "ObjectExpression") return [];
  return refusals.properties.flatMap((property) => {
    if (property.type !== "Property" || property.value.type !== "ArrayExpression") return [];
    return property.value.elements.slice(1).filter((it) => it !== null);
  });
}

function isManifest(object: ESTree.ObjectExpression): boolean {
  return propertiesNamed(object, ["keyspaces"]).length > 0;
}

/**
 * Empties the descriptions of operations and timers, and the messages and advice of refusal codes. They are found by
 * their place and not only by their name, because a refusal's details can have a property of the same name.
 */
export function withoutProse(file: TreeFile): TreeFile {
  if (!MAY_HAVE_PROSE.test(file.text)) return file;

  const prose: ESTree.Node[] = [];
  new Visitor({
    CallExpression({ callee, arguments: [declaration] }) {
      const isDescribed = callee.type === "Identifier" && DESCRIBED_DECLARATIONS.includes(callee.name);
      if (isDescribed) prose.push(...propertiesNamed(declaration, DESCRIPTIONS));
    },
    ObjectExpression(object) {
      if (isManifest(object)) prose.push(...propertiesNamed(object, ["refusals"]).flatMap(refusalTexts));
    },
  }).visit(parseSync(file.path, file.text).program);

  // From the end, so that the other offsets stay valid.
  const literals = prose.filter((it) => it.type === "Literal" || it.type === "TemplateLiteral");
  let { text } = file;
  for (const { start, end } of literals.toSorted((a, b) => b.start - a.start)) {
    text = `${text.slice(0, start)}""${text.slice(end)}`;
  }
  return { path: file.path, text };
}
