/** One field for each term of an order, offer or RFQ. Its flag is also its key in a terms file. */

import { parseShare } from "@touchmark/client/files";
import type { Amount } from "@touchmark/core";
import { standards } from "@touchmark/state";
import { field, parseAmount } from "../fields/field.ts";
import { type Entry, Field, type Input } from "../runtime/field.ts";

/** A fixed amount, or basis points of the price of the units. */
export type Charge = Amount | { readonly bps: number };

const LABEL_BYTES_MAX = 32;

/** The word "none" removes a term that an offer or a preset has. */
function orNone<V extends object | bigint>({ kind, options }: Field<V>): Field<V | "none"> {
  const { control, argument } = kind;
  return field.parsed<V | "none">(options.label, options.hint, {
    control,
    argument,
    parse: (text, context) => (text === "none" ? text : kind.parse([text], context)),
  });
}

/** Unlike a flag, it can be left out, which keeps the term of an offer or a preset. */
function trueOrFalse(label: string, hint: string): Field<boolean> {
  const { kind } = field.choice(label, hint, ["true", "false"]);
  return field.parsed(label, hint, {
    control: kind.control,
    argument: "true|false",
    parse: async (text, context) => (await kind.parse([text], context)) === "true",
  });
}

function charge(label: string, hint: string): Field<Charge> {
  return field.parsed<Charge>(label, hint, {
    argument: "amount|percent",
    parse: async (text, context) =>
      text.endsWith("%") ? { bps: parseShare(text) } : parseAmount(text, context),
  });
}

/** Splits a list at its commas. "none" is the empty list. */
function listItems(text: string): readonly string[] {
  return text === "none" ? [] : text.split(",").map((it) => it.trim());
}

function commaSeparated<V>(item: Field<V>): Field<readonly NonNullable<V>[]> {
  const { kind, options } = item.list();
  const parse: typeof kind.parse = (entries, context) =>
    kind.parse(
      entries.flatMap((it): readonly Entry[] => (typeof it === "string" ? listItems(it) : [it])),
      context,
    );
  return new Field<readonly NonNullable<V>[]>({ ...kind, parse }, options);
}

function term<V>(section: string, flag: string, value: Field<V>): Field<V | undefined, false> {
  return value.flag(flag).under(section).optional();
}

const CHECKS = "Inspection and seals";
const DELIVERY = "Delivery";
const PAYMENT = "Payment";
const DISPUTES = "Arbiters and law";

export const TERM_FIELDS = {
  inspector: term(
    CHECKS,
    "inspector",
    orNone(field.participant("Inspector", "Who inspects the units. Default: none")),
  ),
  inspectionFee: term(
    CHECKS,
    "inspection-fee",
    field.money(
      "Inspection fee",
      "The inspector earns a part for each verdict, and is paid when the order ends. Default: 0",
      {
        mayBeZero: true,
      },
    ),
  ),
  requiresInspection: term(
    CHECKS,
    "require-inspection",
    trueOrFalse(
      "Require inspection",
      "Whether every unit must pass inspection before shipping. Default: true with an inspector",
    ),
  ),
  requiresSeal: term(
    CHECKS,
    "require-seal",
    trueOrFalse("Require a seal", "Whether every unit needs a seal before shipping. Default: false"),
  ),
  activation: term(
    CHECKS,
    "seal-activation",
    field.choice("Seal activation", "Who confirms that a seal is on the right unit. Default: buyer", [
      "buyer",
      "inspector",
      "maker",
    ]),
  ),
  lotStandards: term(
    CHECKS,
    "lot-standards",
    commaSeparated(
      field.record(standards, {
        label: "Material standards",
        hint: "Standards to which the material must be certified",
      }),
    ),
  ),
  unitStandards: term(
    CHECKS,
    "unit-standards",
    commaSeparated(
      field.record(standards, {
        label: "Unit standards",
        hint: "Standards to which every unit must be certified",
      }),
    ),
  ),
  carrier: term(
    DELIVERY,
    "carrier",
    orNone(
      field.participant(
        "Carrier",
        "Who transports the units. Default: none, so the maker delivers",
        "carrier",
      ),
    ),
  ),
  lateMax: term(
    DELIVERY,
    "grace-period",
    field.duration("Grace period", "How long after the due date the maker may still ship. Default: 7d", {
      min: 0n,
    }),
  ),
  lateBpsPerDay: term(
    DELIVERY,
    "late-penalty",
    field.percent("Late penalty", "The part of the price refunded for each day of delay. Default: 1%"),
  ),
  lateCapBps: term(
    DELIVERY,
    "late-penalty-max",
    field.percent("Highest late penalty", "The limit of the late penalty. Default: 10%"),
  ),
  window: term(
    DELIVERY,
    "review-window",
    field.duration(
      "Review window",
      "How long either side can dispute once the buyer has accepted every unit. Default: 3d",
    ),
  ),
  paymentPeriod: term(
    PAYMENT,
    "payment-terms",
    orNone(
      field.duration(
        "Payment terms",
        "How long after settlement the buyer pays the maker's share, such as 60d for net 60. Default: none, so it is held in escrow",
      ),
    ),
  ),
  bpsPerYear: term(
    PAYMENT,
    "late-interest",
    field.percent(
      "Late interest",
      "With payment terms, the yearly interest on an overdue invoice. Default: 8%",
    ),
  ),
  capBps: term(
    PAYMENT,
    "late-interest-max",
    field.percent("Highest late interest", "The limit of that interest. Default: 10% of the overdue amount"),
  ),
  bond: term(
    PAYMENT,
    "bond",
    charge(
      "Maker's bond",
      "The maker's deposit. It covers the arbiter's fee, and the buyer receives the rest if the maker does not ship. An amount or a percentage. Default: the arbiter's fee plus 10% of the price",
    ),
  ),
  arbiter: term(
    DISPUTES,
    "arbiter",
    field.participant(
      "Arbiter",
      "Who decides a dispute. Default: the first independent arbiter of the network",
      "arbiter",
    ),
  ),
  arbiterFee: term(
    DISPUTES,
    "arbiter-fee",
    charge(
      "Arbiter's fee",
      "Paid only if an arbiter rules. An amount or a percentage. Default: 5% of the price, and at least the network's minimum",
    ),
  ),
  jurisdiction: term(
    DISPUTES,
    "jurisdiction",
    field.text("Jurisdiction", "The law that governs the contract", { bytesMax: LABEL_BYTES_MAX }),
  ),
  market: term(
    DISPUTES,
    "market",
    field.text("Market", "The market in which the units may be sold", { bytesMax: LABEL_BYTES_MAX }),
  ),
};

/** An absent term keeps the value of the offer, or has its default. */
export type OrderTerms = Input<typeof TERM_FIELDS>;

/** The terms of the preset or file, overridden by the single terms. */
export function chosenTerms(input: OrderTerms & { readonly terms?: OrderTerms | undefined }): OrderTerms {
  const entries = [...Object.entries(input.terms ?? {}), ...Object.entries(input)];
  return Object.fromEntries(entries.filter(([name, value]) => name in TERM_FIELDS && value !== undefined));
}
