/** The syntax and the keys of an agent's policy file. `readPolicy` checks the values. */

import { InputError } from "@touchmark/client";
import { closestMatch } from "@touchmark/core";
import { isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from "yaml";

/** Each key with an example. A dot separates a section from its keys. */
const EXAMPLES = {
  currency: "EUR",
  machines: "[mia-printer]",
  simulate: "false",
  "lead-time": "2d",
  buyers: "[cy]",
  designs: "[Wheel hub]",
  standards: "[ISO 9001]",
  "pricing.per-unit": "1.00",
  "pricing.margin": "20%",
  "pricing.materials": "{ PLA: 25.00/kg }",
  "pricing.services": "{ seal: 0.50 }",
  "purchasing.materials": "{ black PLA: sue/PLA-BLACK }",
  "purchasing.delivery": "2d",
  "inspection.laboratory": "ivo",
  "inspection.fee": "2.00",
  "inspection.lead-time": "1d",
  "sourcing.suppliers": "[max, moe]",
  "sourcing.premium": "50%",
  "sourcing.bidding": "1h",
  "sourcing.delivery": "4d",
  "limits.per-order": "100.00",
  "limits.per-day": "500.00",
  "limits.open-orders": "5",
} as const;
export type PolicyKey = keyof typeof EXAMPLES;

interface PolicyValue {
  /** One item, unless the value is a list. A map has an item `NAME=VALUE` for each value of each entry. */
  readonly items: readonly string[];
  /** For example `policy.yaml:12: limits.per-day`. */
  readonly source: string;
}

export type WrittenPolicy = Readonly<Partial<Record<PolicyKey, PolicyValue>>>;

const KEYS = Object.keys(EXAMPLES).filter(isPolicyKey);
const ADVICE = "The agent's help shows a complete policy.";

function isPolicyKey(key: string): key is PolicyKey {
  return Object.hasOwn(EXAMPLES, key);
}

/** For example `For example, "per-day: 500.00" under "limits:".` */
export function exampleOf(key: PolicyKey): string {
  const [section, name] = key.split(".");
  return `For example, "${name ?? section}: ${EXAMPLES[key]}"${name === undefined ? "" : ` under "${section}:"`}.`;
}

function textOf(node: unknown): string | undefined {
  return isScalar(node) && node.value !== "" ? String(node.value) : undefined;
}

function textsOf(node: unknown): readonly (string | undefined)[] {
  return isSeq(node) ? node.items.map(textOf) : [textOf(node)];
}

/** The example shows whether a key takes a list, a map or one value. */
function itemsOf(key: PolicyKey, node: unknown): readonly (string | undefined)[] {
  const example: string = EXAMPLES[key];
  if (example.startsWith("[")) return textsOf(node);
  if (!example.startsWith("{")) return [textOf(node)];
  return isMap(node)
    ? node.items.flatMap((it) => textsOf(it.value).map((value) => value && `${textOf(it.key)}=${value}`))
    : [];
}

export function parsePolicyFile(fileName: string, text: string): WrittenPolicy {
  const lineCounter = new LineCounter();
  // The failsafe schema keeps every value as text, so that an amount never becomes a floating-point number.
  const document = parseDocument(text, { schema: "failsafe", lineCounter, prettyErrors: false });
  const place = (offset = 0) => `${fileName}:${lineCounter.linePos(offset).line}`;
  const [error] = document.errors;
  if (error !== undefined) throw new InputError(`${place(error.pos[0])}: ${error.message}`, ADVICE);

  const policy: Partial<Record<PolicyKey, PolicyValue>> = {};
  const readSection = (section: unknown, prefix: string, at: string) => {
    if (!isMap(section)) throw new InputError(`${at}: expected lines such as "key: value"`, ADVICE);
    for (const { key: name, value } of section.items) {
      const key = `${prefix}${textOf(name)}`;
      const source = `${place(isNode(name) ? name.range?.[0] : 0)}: ${key}`;
      if (isPolicyKey(key)) policy[key] = policyValueOf(key, value, source);
      else if (KEYS.some((it) => it.startsWith(`${key}.`))) readSection(value, `${key}.`, source);
      else throw unknownKey(key, source);
    }
  };

  readSection(document.contents, "", fileName);
  return policy;
}

function policyValueOf(key: PolicyKey, node: unknown, source: string): PolicyValue {
  const found = itemsOf(key, node);
  const items = found.filter((it) => it !== undefined);
  // An empty list of buyers must not be read as "any buyer".
  if (items.length > 0 && items.length === found.length) return { items, source };
  throw new InputError(`${source}: expected a value`, exampleOf(key));
}

function unknownKey(key: string, source: string): InputError {
  const match = closestMatch(key, [...KEYS, ...KEYS.map((it) => it.replace(/\..*/, ""))]);
  return new InputError(`${source}: unknown key`, match === undefined ? ADVICE : `Did you mean ${match}?`);
}
