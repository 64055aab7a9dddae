/** Order terms in a preset or a YAML file. */

import { InputError } from "@touchmark/client";
import { closestMatch } from "@touchmark/core";
import { isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from "yaml";
import { field, YAML_BYTES_MAX } from "../fields/field.ts";
import { Field, type FieldContext } from "../runtime/field.ts";
import { suggest } from "../runtime/task.ts";
import { checkLimits } from "./order-terms.ts";
import { type OrderTerms, TERM_FIELDS } from "./term-fields.ts";

const EXAMPLES: Readonly<Record<string, string>> = {
  inspector: "ivo",
  inspectionFee: "5.00",
  requiresInspection: "true",
  requiresSeal: "true",
  activation: "buyer",
  lotStandards: "[ISO-9001]",
  unitStandards: "[ISO-9001]",
  carrier: "none",
  lateMax: "7d",
  lateBpsPerDay: "1%",
  lateCapBps: "10%",
  window: "3d",
  paymentPeriod: "60d",
  bpsPerYear: "8%",
  capBps: "10%",
  bond: "10%",
  arbiter: "arbiter",
  arbiterFee: "5%",
  jurisdiction: "DE",
  market: "EU",
} satisfies Record<keyof OrderTerms, string>;

const TERMS = Object.entries(TERM_FIELDS).map(([name, { kind, options }]) => ({
  ...options,
  name,
  kind,
  key: options.flag ?? name,
  example: EXAMPLES[name],
}));

export const TERM_KEYS = TERMS.map((it) => it.key);

export interface WrittenTerm {
  /** One item, unless the term is a list. */
  readonly items: readonly string[];
  /** Where it was written, for errors. For example `terms.yaml:12: bond`. */
  readonly source: string;
}

export type WrittenTerms = Readonly<Record<string, WrittenTerm>>;

interface Preset {
  readonly summary: string;
  readonly terms: Readonly<Record<string, string>>;
}

export const TERMS_PRESETS = {
  basic: {
    summary: "No inspector or seal",
    terms: { inspector: "none", "require-seal": "false" },
  },
  sealed: {
    summary: "Every unit has a seal, which the buyer scans on receipt",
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
  const entries = TERMS.map(({ key, hint, example }) => {
    const value = terms[key];
    return `# ${hint}\n${value === undefined ? `# ${key}: ${example}` : `${key}: ${value}`}\n`;
  });
  const heading = `# Order terms, from the preset "${name}".\n# ${summary}.\n# Amounts are in the order's currency.\n`;
  return [heading, ...entries].join("\n");
}

export function presetTerms(name: PresetName): WrittenTerms {
  const { terms }: Preset = TERMS_PRESETS[name];
  return Object.fromEntries(
    Object.entries(terms).map(([key, text]) => [key, { items: [text], source: `preset ${name}: ${key}` }]),
  );
}

function invalidFile(message: string, advice = "A template explains every key."): InputError {
  return new InputError(message, advice, "USAGE", { fix: suggest("order.terms") });
}

/** Checks the syntax and the keys. `readTerms` checks the values. */
export function parseTermsFile(fileName: string, text: string): WrittenTerms {
  const lineCounter = new LineCounter();
  // The failsafe schema keeps every value as text, so that an amount never becomes a floating-point number.
  const document = parseDocument(text, {
    schema: "failsafe",
    lineCounter,
    prettyErrors: false,
    // The library's check takes quadratic work.
    uniqueKeys: false,
  });
  const place = (offset = 0) => `${fileName}:${lineCounter.linePos(offset).line}`;
  const [error] = document.errors;
  if (error !== undefined) throw invalidFile(`${place(error.pos[0])}: ${error.message}`);
  const { contents } = document;
  if (contents === null) return {};
  if (!isMap(contents)) throw invalidFile(`${place(contents.range[0])}: expected lines such as "bond: 10%"`);
  const terms: Record<string, WrittenTerm> = {};
  for (const { key: keyNode, value } of contents.items) {
    const key = isScalar(keyNode) ? String(keyNode.value) : "";
    const line = place(isNode(keyNode) ? keyNode.range[0] : 0);
    const source = `${line}: ${key}`;
    const term = TERMS.find((it) => it.key === key);
    if (term === undefined) {
      const match = closestMatch(key, TERM_KEYS);
      throw invalidFile(`${source}: unknown key`, match && `Did you mean ${match}?`);
    }
    if (key in terms) throw invalidFile(`${line}: Map keys must be unique`);
    const items = itemsOfNode(value, term.isList === true);
    if (items === undefined) {
      throw new InputError(`${source}: expected a value`, `For example, "${key}: ${term.example}".`);
    }
    terms[key] = { items, source };
  }
  return terms;
}

function itemsOfNode(node: unknown, isList: boolean): readonly string[] | undefined {
  if (isScalar(node)) return node.source === "" && node.type === "PLAIN" ? undefined : [String(node.value)];
  if (!isSeq(node) || !isList) return undefined;
  const items = node.items.filter(isScalar).map((it) => String(it.value));
  return items.length === node.items.length ? items : undefined;
}

/** Parses the values, resolves the names and checks the network's limits. An error says where the term was written. */
async function readTerms(written: WrittenTerms, context: FieldContext): Promise<OrderTerms> {
  const terms: OrderTerms = {};
  for (const { name, key, kind } of TERMS) {
    const term = written[key];
    if (term === undefined) continue;
    try {
      Object.assign(terms, { [name]: await kind.parse(term.items, context) });
      await checkLimits(context.client, terms);
    } catch (error) {
      if (error instanceof InputError) error.message = `${term.source}: ${error.message}`;
      throw error;
    }
  }
  return terms;
}

const presets = Object.keys(TERMS_PRESETS);
const termsFile = field.textFile(
  "Terms file",
  `A preset (${presets.join(", ")}) or a YAML file. A term that you set separately overrides it`,
  (text, name, context) => readTerms(parseTermsFile(name, text), context),
  YAML_BYTES_MAX,
);

/** The fields that every task with terms has. Read them with `chosenTerms`. */
export const termsFields = {
  terms: new Field<OrderTerms>(
    {
      control: { kind: "file", accept: ".yaml,.yml", presets },
      argument: "preset|file",
      parse(entries, context) {
        const [it] = entries;
        return typeof it === "string" && isPresetName(it)
          ? readTerms(presetTerms(it), context)
          : termsFile.kind.parse(entries, context);
      },
    },
    termsFile.options,
  ).optional(),
  ...TERM_FIELDS,
};
