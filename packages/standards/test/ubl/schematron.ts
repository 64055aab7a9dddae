/** Evaluates the official EN 16931 Schematron, which is not in this repository. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import fontoxpath from "fontoxpath";
import { type Element, type Node, parseXmlDocument } from "slimdom";
import { hasOutsideData, outsideData } from "../../../../test/support/outside-data.ts";

const DATA = outsideData("invoices");
export const isAbsent = !hasOutsideData(DATA, "the EN 16931 rules");

export function exampleNames(): readonly string[] {
  return isAbsent ? [] : readdirSync(DATA).filter((it) => it.endsWith(".xml"));
}

export function readOfficial(name: string): string {
  return readFileSync(join(DATA, name), "utf8");
}

function childrenNamed(parent: Element | null, name: string): readonly Element[] {
  return parent?.children.filter((it) => it.localName === name) ?? [];
}

function attribute(element: Element, name: string): string {
  return element.getAttribute(name) ?? "";
}

/**
 * The XPath library stores `xs:decimal` as floating point. Most rules round their sums to cents, but those that
 * compare a sum of amounts directly would fail on an error of 10^-12. They get the same rounding.
 */
function withExactSums(expression: string): string {
  return expression.replaceAll(
    "TaxableAmount) = (sum(",
    "TaxableAmount) = (function($sum) { round($sum * 100) div 100 })(sum(",
  );
}

let schema: Element | null = null;

/** The ids of the fatal rules that a document breaks. In each pattern, a node's first matching rule applies. */
export function brokenRules(xml: string): readonly string[] {
  schema ??= parseXmlDocument(readOfficial("EN16931-UBL-validation-preprocessed.sch")).documentElement;
  const uris = new Map(
    childrenNamed(schema, "ns").map((it) => [attribute(it, "prefix"), attribute(it, "uri")]),
  );
  const options = { namespaceResolver: (prefix: string) => uris.get(prefix) ?? null };
  const document = parseXmlDocument(xml);
  const broken = new Set<string>();
  for (const pattern of childrenNamed(schema, "pattern")) {
    const seen = new Set<Node>();
    for (const rule of childrenNamed(pattern, "rule")) {
      const context = `//(${attribute(rule, "context")})`;
      const nodes = fontoxpath
        .evaluateXPathToNodes<Node>(context, document, null, null, options)
        .filter((it) => !seen.has(it));
      for (const node of nodes) seen.add(node);
      for (const check of childrenNamed(rule, "assert").filter((it) => attribute(it, "flag") === "fatal")) {
        const holds = (node: Node) =>
          fontoxpath.evaluateXPathToBoolean(
            withExactSums(attribute(check, "test")),
            node,
            null,
            null,
            options,
          );
        if (!nodes.every(holds)) broken.add(attribute(check, "id"));
      }
    }
  }
  return [...broken].sort();
}

/** The text of each element at a path of local names below the root, such as `TaxTotal/TaxAmount`. */
export function textsAt(xml: string, path: string): readonly string[] {
  const root = parseXmlDocument(xml).documentElement;
  return path
    .split("/")
    .reduce<readonly (Element | null)[]>(
      (parents, name) => parents.flatMap((it) => childrenNamed(it, name)),
      [root],
    )
    .map((it) => it?.textContent ?? "");
}

/** Every pair of sibling elements, as `Parent: First < Second`. */
export function siblingOrder(xml: string): readonly string[] {
  const pairsOf = ({ localName, children }: Element): readonly string[] => [
    ...children.flatMap((first, at) =>
      children
        .slice(at + 1)
        .filter((it) => it.localName !== first.localName)
        .map((it) => `${localName}: ${first.localName} < ${it.localName}`),
    ),
    ...children.flatMap(pairsOf),
  ];
  const root = parseXmlDocument(xml).documentElement;
  return root === null ? [] : [...new Set(pairsOf(root))];
}
