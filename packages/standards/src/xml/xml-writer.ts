/** A minimal XML writer. */

export interface XmlElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly content: string | readonly XmlElement[];
}

/** An absent child is left out. */
export type XmlChild = XmlElement | undefined;

/** XML 1.0 cannot represent these characters, even as references. */
const FORBIDDEN = /[\p{Cc}\p{Cs}\ufffe\uffff]/gu;
const REFERENCES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
};

function escaped(text: string): string {
  return text
    .replaceAll(/[\t\r\n]+/g, " ")
    .replaceAll(FORBIDDEN, "\ufffd")
    .replaceAll(/[&<>"]/g, (it) => REFERENCES[it] ?? it);
}

/** An element with text, or none if there is no text. */
export function leaf(name: string, text: string | undefined, attributes = {}): XmlChild {
  return text === undefined ? undefined : { name, attributes, content: text };
}

export function element(name: string, ...children: readonly XmlChild[]): XmlElement {
  return { name, attributes: {}, content: children.filter((it) => it !== undefined) };
}

function linesOf({ name, attributes, content }: XmlElement): readonly string[] {
  const pairs = Object.entries(attributes).map(([key, value]) => ` ${key}="${escaped(value)}"`);
  const start = `<${name}${pairs.join("")}>`;
  if (typeof content === "string") return [`${start}${escaped(content)}</${name}>`];
  return [start, ...content.flatMap(linesOf).map((it) => `  ${it}`), `</${name}>`];
}

export function xmlDocument(root: XmlElement): string {
  return ['<?xml version="1.0" encoding="UTF-8"?>', ...linesOf(root), ""].join("\n");
}
