/** Order terms as people write them, in a preset, a YAML file or flags. */

import { InputError } from "@touchmark/client";
import { closestMatch } from "@touchmark/core";
import { isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from "yaml";

interface TermDefinition {
  /** Describes the value, as in `--bond <amount>`. */
  readonly argument: string;
  readonly help: string;
  readonly example: string;
  readonly isList?: true;
}

/** Every key is also the name of a flag. */
export const TERMS = {
  inspector: {
    argument: "participant",
    help: "Who inspects the units, or none. Default: none",
    example: "ivo",
  },
  "inspection-fee": {
    argument: "amount",
    help: "Paid to the inspector once every unit has a verdict. Default: 0",
    example: "5.00",
  },
  "require-inspection": {
    argument: "true|false",
    help: "Whether every unit must pass inspection before shipping. Default: true with an inspector",
    example: "true",
  },
  "require-seal": {
    argument: "true|false",
    help: "Whether every unit needs a seal, which the buyer scans to release the payment. Default: false",
    example: "true",
  },
  "seal-activation": {
    argument: "buyer|inspector|maker",
    help: "Who confirms that a seal is on the right unit. Default: buyer",
    example: "buyer",
  },
  "lot-standards": {
    argument: "codes",
    help: "Standards to which the material must be certified",
    example: "[ISO-9001]",
    isList: true,
  },
  "unit-standards": {
    argument: "codes",
    help: "Standards to which every unit must be certified",
    example: "[ISO-9001]",
    isList: true,
  },
  carrier: {
    argument: "participant",
    help: "Who transports the units, or none. Default: none",
    example: "none",
  },
  payments: {
    argument: "list",
    help: 'Payments to third parties, each as "AMOUNT to PARTICIPANT on shipping" or "… on delivery"',
    example: "[4.50 to ben on delivery]",
    isList: true,
  },
  "grace-period": {
    argument: "duration",
    help: "How long after the due date the maker may still ship. Default: 7d",
    example: "7d",
  },
  "late-penalty": {
    argument: "percent",
    help: "The part of the price refunded for each day of delay. Default: 1%",
    example: "1%",
  },
  "late-penalty-max": {
    argument: "percent",
    help: "The limit of the late penalty. Default: 10%",
    example: "10%",
  },
  "review-window": {
    argument: "duration",
    help: "How long after delivery the buyer can dispute. Default: 3d",
    example: "3d",
  },
  "payment-terms": {
    argument: "duration",
    help: "How long after settlement the buyer pays the maker's share, such as 60d for net 60. Default: none, so it is held in escrow",
    example: "60d",
  },
  "late-interest": {
    argument: "percent",
    help: "With payment terms, the yearly interest on an overdue invoice. Default: 8%",
    example: "8%",
  },
  "late-interest-max": {
    argument: "percent",
    help: "The limit of that interest. Default: 10% of the overdue amount",
    example: "10%",
  },
  bond: {
    argument: "amount|percent",
    help: "The maker's deposit, lost if it does not deliver. Default: 10% of the price",
    example: "10%",
  },
  arbiter: {
    argument: "participant",
    help: "Who decides a dispute. Default: the first independent arbiter of the network",
    example: "arbiter",
  },
  "backup-arbiter": {
    argument: "participant",
    help: "Who decides if the arbiter does not. Default: the next independent arbiter",
    example: "backup",
  },
  "arbiter-fee": {
    argument: "amount|percent",
    help: "Paid only if an arbiter rules. Default: 5% of the price",
    example: "5%",
  },
  jurisdiction: { argument: "text", help: "The law that governs the contract", example: "DE" },
  market: { argument: "text", help: "The market in which the units may be sold", example: "EU" },
} as const satisfies Readonly<Record<string, TermDefinition>>;

export type TermKey = keyof typeof TERMS;

export function isTermKey(key: string): key is TermKey {
  return Object.hasOwn(TERMS, key);
}

export function termKeys(): readonly TermKey[] {
  return Object.keys(TERMS).filter(isTermKey);
}

export interface WrittenTerm {
  /** One item, unless the term is a list. */
  readonly items: readonly string[];
  /** Where it was written, for errors. For example `terms.yaml:12: bond` or `--bond`. */
  readonly source: string;
}

/** Combine several with the spread operator. The later one overrides. */
export type WrittenTerms = Readonly<Partial<Record<TermKey, WrittenTerm>>>;

interface Preset {
  readonly summary: string;
  readonly terms: Readonly<Partial<Record<TermKey, string>>>;
}

export const TERMS_PRESETS = {
  basic: {
    summary:
      "No inspector or seal. The payment is released when the buyer confirms or the review window ends",
    terms: { inspector: "none", "require-seal": "false" },
  },
  sealed: {
    summary: "Every unit has a seal. The payment is released when the buyer has scanned them all",
    terms: { inspector: "none", "require-seal": "true", "seal-activation": "buyer" },
  },
  inspected: {
    summary: "Like sealed, and an inspector checks every unit and activates its seal. Needs an inspector",
    terms: { "require-inspection": "true", "require-seal": "true", "seal-activation": "inspector" },
  },
} as const satisfies Readonly<Record<string, Preset>>;

export type PresetName = keyof typeof TERMS_PRESETS;

export function isPresetName(name: string): name is PresetName {
  return Object.hasOwn(TERMS_PRESETS, name);
}

/** A YAML file with the preset's terms. Every other term is a comment with an example. */
export function termsTemplate(name: PresetName): string {
  const { summary, terms }: Preset = TERMS_PRESETS[name];
  const entries = termKeys().map((key) => {
    const { help, example } = TERMS[key];
    const value = terms[key];
    return `# ${help}\n${value === undefined ? `# ${key}: ${example}` : `${key}: ${value}`}\n`;
  });
  const heading = `# Order terms, from the preset "${name}".\n# ${summary}.\n# Pass this file with --terms. Amounts are in the order's currency.\n`;
  return [heading, ...entries].join("\n");
}

export function presetTerms(name: PresetName): WrittenTerms {
  const { terms }: Preset = TERMS_PRESETS[name];
  return writtenTerms(terms, (key) => `preset ${name}: ${key}`);
}

/** Reads terms from single-line values, such as flags. The items of a list are separated by commas. */
export function writtenTerms(
  values: Readonly<Partial<Record<TermKey, string | undefined>>>,
  sourceOf: (key: TermKey) => string,
): WrittenTerms {
  const terms: Partial<Record<TermKey, WrittenTerm>> = {};
  for (const key of termKeys()) {
    const text = values[key];
    if (text !== undefined) terms[key] = { items: itemsOf(key, text), source: sourceOf(key) };
  }
  return terms;
}

function isList(key: TermKey): boolean {
  return "isList" in TERMS[key];
}

function itemsOf(key: TermKey, text: string): readonly string[] {
  if (!isList(key)) return [text];
  return text === "none" ? [] : text.split(",").map((it) => it.trim());
}

const TEMPLATE_ADVICE = "Run `touchmark order terms basic` for a file that explains every key.";

/** Checks the syntax and the keys. `readTerms` checks the values. */
export function parseTermsFile(fileName: string, text: string): WrittenTerms {
  const lineCounter = new LineCounter();
  // The failsafe schema keeps every value as text, so that an amount never becomes a floating-point number.
  const document = parseDocument(text, { schema: "failsafe", lineCounter, prettyErrors: false });
  const place = (offset = 0) => `${fileName}:${lineCounter.linePos(offset).line}`;
  const [error] = document.errors;
  if (error !== undefined) throw new InputError(`${place(error.pos[0])}: ${error.message}`, TEMPLATE_ADVICE);
  const { contents } = document;
  if (contents === null) return {};
  if (!isMap(contents))
    throw new InputError(`${place(contents.range[0])}: expected lines such as "bond: 10%"`, TEMPLATE_ADVICE);
  const terms: Partial<Record<TermKey, WrittenTerm>> = {};
  for (const { key: keyNode, value } of contents.items) {
    const key = isScalar(keyNode) ? String(keyNode.value) : "";
    const source = `${place(isNode(keyNode) ? keyNode.range[0] : 0)}: ${key}`;
    if (!isTermKey(key)) {
      const match = closestMatch(key, termKeys());
      throw new InputError(
        `${source}: unknown key`,
        match === undefined ? TEMPLATE_ADVICE : `Did you mean ${match}?`,
      );
    }
    const items = itemsOfNode(key, value);
    if (items === undefined)
      throw new InputError(`${source}: expected a value`, `For example, "${key}: ${TERMS[key].example}".`);
    terms[key] = { items, source };
  }
  return terms;
}

function itemsOfNode(key: TermKey, node: unknown): readonly string[] | undefined {
  if (isScalar(node))
    return node.source === "" && node.type === "PLAIN" ? undefined : itemsOf(key, String(node.value));
  if (!isSeq(node) || !isList(key)) return undefined;
  const items = node.items.filter(isScalar).map((it) => String(it.value));
  return items.length === node.items.length ? items : undefined;
}
