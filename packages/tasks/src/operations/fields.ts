/**
 * Writes the fields of any operation as labelled lines, for the summaries in `describe.ts`. It walks the operation's
 * schema, so a new operation, or one of a custom module, is shown without code of its own.
 *
 * A shape is the schema's description of one value. A scope is an object of the operation with its shapes, linked to
 * the object that contains it. A number means nothing alone: 2500 can be 25.00 EUR or 2.5 g. `scope.ts` finds its
 * currency or unit in the enclosing scopes, or in the proven records that they name. A quantity for which they name
 * nothing is in pieces. Otherwise, if the search fails, the text says that the unit or currency is unknown, and
 * `hasGaps` makes the summary warn of it.
 *
 * Fields of the operation and of its `SECTIONS` each get a line, as does each object in a list. Anything deeper is
 * inline, which means that it is joined into its parent's line. A quantity and the fields that name its goods become
 * one phrase, such as "2.5 kg of BRASS, batch H1".
 *
 * A shape does not say everything, so the tables below classify fields by name, across all operations. Check them when
 * you add a field. Approvers sign what these lines show, and these values are hidden from them:
 *
 * - Always: empty values, a currency or unit that is shown with its number, and absent values, except for the
 *   `DECISIVE_FIELDS` of `describe.ts`.
 * - Unless `isComplete` is set: most digests, `TECHNICAL` fields, a zero outside `SHOWN_IF_ZERO`, and an inline false.
 *
 * A field that decides who gets money, goods or access must not be hidden by one of these rules.
 */

import { formatShare } from "@touchmark/client/files";
import {
  durationInWords,
  formatDate,
  formatMoney,
  formatUnit,
  quantityText,
  shownField,
  shownKind,
} from "@touchmark/client/text";
import { Amount, bytesToHex, Duration, digestSchema, Nanos, Quantity, type Shape } from "@touchmark/core";
import { designVersions, LOGGER_DECIMALS, type UnitPrice, unitPrice } from "@touchmark/state";
import { fieldLabel } from "../records/field-labels.ts";
import { operationName } from "../records/record-names.ts";
import { formatDeadline, type SummaryLine } from "../runtime/summary.ts";
import { describePrice, purchaseCurrency, WITH_VAT } from "../shared/purchasing/prices.ts";
import { currencyOf, goodsOf, nearestRecord, required, type Scope, scopeOf, unitOf } from "./scope.ts";
import { quoted, type Subjects, unlessUnreadable, withBatch } from "./subjects.ts";

export interface FieldOptions {
  /** Also shows the proofs, hashes and counters, which a person cannot check by reading them. */
  readonly isComplete?: boolean | undefined;
  /** Texts to show in place of their digests, by hex digest. */
  readonly notes?: ReadonlyMap<string, string> | undefined;
}

export interface FieldLine extends SummaryLine {
  /** The field's name. */
  readonly name: string;
}

/** Digests are technical too. Keys are not, because a key gives access, but `recipient` is for one download. */
const TECHNICAL =
  /^(?:proof|salt|signature|siblings|response|recipient|encrypted|encryption|copies|details|seed|token|nonce|fingerprints|packingKey|hiddenName|revision|surpluses|certificate|head|update|link|inflows|balances)$|Proof$/;
/** As digests, these fields refer to an outside partner. */
const PARTNERS = ["partner", "supplier", "outsideSupplier", "reference"];
/** The fields of these objects get lines of their own. */
const SECTIONS = ["agreement", "output", "batch", "change", "purpose", "terms", "registration"];
/** Inside a line, these values need no label. */
const UNLABELLED = ["quantity", "amount", "amounts", "left", "id", "value", "code", "meter", "measure"];
/** Zero is worth showing only for these. */
const SHOWN_IF_ZERO =
  /^(?:quantity|recorded|amount|credit|price|unitPrice|value|nominal|lower|upper|min|max|left|line|first|last|position|parameter|operation|award|buyerBps)$/;
/** Plain integers that count goods. */
const COUNTS = ["quantity", "scrap", "quota", "tests"];
const MEASURES = ["value", "nominal", "lower", "upper", "min", "max"];
/** People count these from 1. */
const INDEXES = ["line", "position", "first", "last"];
const PRICES =
  /^(?:amounts|unitPrice|maxUnitPrice|usagePrice|periodPrice|minPrice|setupFee|shipping|price(?:Per.*)?)$/;
/** A rate card adds its tax to its prices. Royalties and the prices of claims are not prices of goods. */
const NET_OPERATIONS = /^(?:rateCard\.|order\.buy$)/;
const UNTAXED_OPERATIONS = /^(?:design|receivable)\./;

const LABELS: Readonly<Record<string, string>> = {
  deliveries: "goods",
  differences: "difference",
  dueAt: "due",
  items: "goods",
  line: "order line",
  lines: "line",
  lot: "goods",
  outsideSupplier: "supplier",
  partners: "partner",
  positions: "pieces",
  purchase: "purchase order",
  recorded: "on record",
  rows: "goods",
  toleranceBps: "over-delivery",
};

function words(name: string): string {
  return name === name.toUpperCase() ? name.replaceAll("_", " ").toLowerCase() : fieldLabel(name);
}

function rootOf(scope: Scope): Scope {
  return scope.outer === undefined ? scope : rootOf(scope.outer);
}

function timeText(name: string, shape: Shape, value: bigint): string {
  if (shape.kind === "duration") return durationInWords(Duration.of(value));
  if (value >= Nanos.max) return "no limit";
  return (name === "bestBefore" ? formatDate : formatDeadline)(Nanos.of(value));
}

export class FieldWriter {
  /** Each quantity that has been written. */
  readonly quantities: string[] = [];
  /** Whether a unit or a currency could not be read. */
  hasGaps = false;
  private readonly subjects: Subjects;
  private readonly options: FieldOptions;

  constructor(subjects: Subjects, options: FieldOptions) {
    this.subjects = subjects;
    this.options = options;
  }

  quantity(value: number, unit: string | undefined): string {
    this.hasGaps ||= unit === undefined;
    const text =
      unit === undefined ? `${value} (unknown unit)` : quantityText(value, unit).replace("\u00a0", " ");
    this.quantities.push(text);
    return text;
  }

  /** One line for each field, and for each object in a list. */
  async lines(scope: Scope, isInline = false): Promise<readonly FieldLine[]> {
    const goods = await this.goodsLine(scope, isInline);
    const lines: FieldLine[] = goods ? [goods.line] : [];
    for (const [name, declared] of Object.entries(scope.shapes)) {
      const shape = required(declared);
      const value = scope.values[name];
      if (goods?.fields.includes(name) || this.isOmitted(name, shape, value, scope, isInline)) continue;
      const shown = shownField(scope.shapes, name, "text");
      const label = LABELS[shown] ?? fieldLabel(shown);
      const section = !isInline && SECTIONS.includes(name) ? scopeOf(shape, value, scope) : undefined;
      if (section !== undefined) {
        if (shape.kind === "variant") lines.push({ name, label, value: words(`${section.values["kind"]}`) });
        lines.push(...(await this.lines(section)));
      } else if (!isInline && shape.kind === "list" && Array.isArray(value) && isObjectList(name, shape.of)) {
        for (const [at, item] of value.entries()) {
          const text = await this.value(name, shape.of, item, scope, false);
          lines.push({ name, label: value.length > 1 ? `${label} ${at + 1}` : label, value: text });
        }
      } else {
        lines.push({ name, label, value: await this.value(name, shape, value, scope, isInline) });
      }
    }
    return lines;
  }

  /** For example "2.5 kg of BRASS, batch H1". */
  private async goodsLine(scope: Scope, isInline: boolean) {
    const { quantity, min = quantity, max = min, number } = scope.values;
    const goods = await goodsOf(this.subjects, scope);
    const isCounted = typeof min === "number" && typeof max === "number";
    if (goods === undefined || !(isCounted || isInline)) return undefined;
    const amounts = isCounted ? [...new Set([min, max])].map((it) => this.quantity(it, goods.unit)) : [];
    // The number beside a lot is that of another batch.
    const batch = typeof number === "string" && !goods.fields.includes("lot") ? number : undefined;
    const value = `${amounts.join(" to ")}${isCounted ? " of " : ""}${withBatch(goods.name, batch)}`;
    const fields = [...goods.fields, "quantity", "min", "max", ...(batch === undefined ? [] : ["number"])];
    return { line: { name: "quantity", label: "goods", value }, fields };
  }

  private isOmitted(name: string, shape: Shape, value: unknown, scope: Scope, isInline: boolean): boolean {
    if (value === undefined || value === "" || (Array.isArray(value) && value.length === 0)) return true;
    const siblings = Object.entries(scope.shapes);
    if (name === "currency") return siblings.some(([other, it]) => isMoney(other, it));
    if (shape.kind === "text" && (name === "unit" || name === "in")) {
      return siblings.some(([other, it]) => it === Quantity.schema.shape || MEASURES.includes(other));
    }
    if (this.options.isComplete) return false;
    if (value instanceof Uint8Array && this.options.notes?.has(bytesToHex(value))) return false;
    // The digest of a withdrawal decides which bank account is paid.
    if (shape === digestSchema.shape && !PARTNERS.includes(name) && name !== "payout") return true;
    if (TECHNICAL.test(name) && shape.kind !== "text" && shape.kind !== "id") return true;
    return (value === 0 && !SHOWN_IF_ZERO.test(name)) || (value === false && isInline);
  }

  private async value(
    name: string,
    shape: Shape,
    value: unknown,
    scope: Scope,
    isInline: boolean,
  ): Promise<string> {
    if (shape.kind === "list" && Array.isArray(value)) {
      const items: string[] = [];
      for (const item of value) items.push(await this.value(name, shape.of, item, scope, true));
      return items.join(", ");
    }

    if (isUnitPrice(shape, value)) return await this.unitPrice(value, scope);
    const inner = scopeOf(shape, value, scope);
    if (inner !== undefined) return await this.object(name, shape, inner, isInline);

    if (typeof value === "number") return await this.number(name, shape, value, scope);
    if (typeof value === "boolean") return value ? "yes" : "no";
    if (typeof value === "bigint") return timeText(name, shape, value);
    if (name === "unit" && typeof value === "string" && !this.options.isComplete) {
      return quoted(formatUnit(value));
    }
    if (!(value instanceof Uint8Array)) {
      if (shape.kind === "choice") return words(`${value}`);
      return isInline ? quoted(`${value}`) : `${value}`;
    }

    if (shape.kind === "id") return await this.subjects.name(shape.of, value);
    if (PARTNERS.includes(name)) return await this.subjects.partner(value);
    return this.options.notes?.get(bytesToHex(value)) ?? bytesToHex(value);
  }

  private async object(name: string, shape: Shape, scope: Scope, isNested: boolean): Promise<string> {
    const lines = await this.lines(scope, true);
    const parts = lines.map((it) => (UNLABELLED.includes(it.name) ? it.value : `${it.label} ${it.value}`));
    if (name === "partners") return lines[0]?.value ?? "";
    if (name === "positions") return [...new Set(lines.map((it) => it.value))].join(" to ");
    const isMeasured = lines.length === 2 && lines[1]?.name === "value";
    const text = `${parts.join(isMeasured ? ": " : "; ")}${name === "price" && "amount" in scope.values ? await this.vat(scope) : ""}`;
    const kind = `${scope.values["kind"]}`;
    const isImplied =
      shape.kind !== "variant" || lines.some((it) => it.name === kind || it.label === "goods");
    const whole = isImplied ? text : `${words(shownKind(scope.shapes, kind, "text"))} ${text}`.trim();
    return isNested && parts.length > 1 ? `(${whole})` : whole;
  }

  private async number(name: string, shape: Shape, value: number, scope: Scope): Promise<string> {
    const { subjects } = this;
    const { code, measure, unit, in: measuredIn } = scope.values;
    if (isMoney(name, shape)) {
      return `${await this.money(value, scope)}${PRICES.test(name) ? await this.vat(scope) : ""}`;
    }
    if (shape === Quantity.schema.shape || COUNTS.includes(name)) {
      return this.quantity(value, await unitOf(subjects, scope));
    }
    // A line of a bill is for this much of the product.
    if (name === "per") return this.quantity(value, await unitOf(subjects, scope.outer));

    if (/^bps|Bps/.test(name)) return formatShare(value);
    if (name === "ops" || name === "operation") return operationName(value);
    if (INDEXES.includes(name)) return `${value + 1}`;
    if (!MEASURES.includes(name)) return `${value}`;

    if (measure !== undefined) return `${value / 10 ** LOGGER_DECIMALS}`;
    if (typeof (unit ?? measuredIn) === "string") return this.quantity(value, await unitOf(subjects, scope));
    if (code === undefined) return `${value}`;
    return this.quantity(value, await this.characteristicUnit(scope, code));
  }

  /** The unit of measure that the design of the nearest unit gives to this characteristic. */
  private async characteristicUnit(scope: Scope, code: unknown) {
    const { subjects } = this;
    const version = (await nearestRecord(subjects, scope, "unit"))?.version;
    if (version === undefined) return undefined;

    const design = await unlessUnreadable(subjects.client.get(designVersions, version));
    return design?.characteristics.find((it) => it.code === code)?.unit;
  }

  async currency(scope: Scope) {
    const code = await currencyOf(this.subjects, scope);
    const format =
      code === undefined ? undefined : await unlessUnreadable(purchaseCurrency(this.subjects.client, code));
    this.hasGaps ||= format === undefined;
    return format ?? { code: "(unknown currency, in minor units)", decimals: 0 };
  }

  private async money(value: number, scope: Scope): Promise<string> {
    return formatMoney(value, await this.currency(scope));
  }

  private async unitPrice(price: UnitPrice, scope: Scope): Promise<string> {
    const unit = await unitOf(this.subjects, scope);
    this.hasGaps ||= unit === undefined;
    return describePrice(price, await this.currency(scope), unit);
  }

  private async vat(scope: Scope): Promise<string> {
    const root = rootOf(scope);
    const kind = `${root.values["kind"]}`;
    if (UNTAXED_OPERATIONS.test(kind)) return "";
    const amended = "proposal" in root.values;
    const order = amended ? await nearestRecord(this.subjects, root, "ordr") : undefined;
    // Only the order shows whether it adds tax to its prices.
    if (amended && order === undefined) return "";
    return NET_OPERATIONS.test(kind) || order?.terms.charges ? " excl. VAT" : ` ${WITH_VAT}`;
  }
}

/** A scope (L-8) stores its spending limits as plain integers. */
function isMoney(name: string, shape: Shape): boolean {
  return name === "left" || (shape.kind === "list" ? shape.of : shape) === Amount.schema.shape;
}

function isUnitPrice(shape: Shape, value: unknown): value is UnitPrice {
  return shape === unitPrice.shape && value !== undefined;
}

function isObjectList(name: string, item: Shape): boolean {
  return name !== "positions" && (item.kind === "tuple" || item.kind === "variant");
}
