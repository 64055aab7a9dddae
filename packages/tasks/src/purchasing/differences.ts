/** Turns what a receiver reports into the differences of a receipt. */
import { InputError } from "@touchmark/client";
import { Quantity } from "@touchmark/core";
import { type ReceiptDifference, subtractPositions } from "@touchmark/state";
import { contentsNamed, type Goods, serialFinder, takeQuantity } from "./packing.ts";
import { type Content, contentsOf, mergeContents, type Pallet, subtractContents } from "./packing-list.ts";
import { ssccIn } from "./sscc.ts";

export const SHORTFALLS = ["missing", "damaged", "rejected"] as const;
export type Shortfall = (typeof SHORTFALLS)[number];

/** Each text is an SSCC, a serial number or range, ITEM=QUANTITY, SSCC=QUANTITY or SSCC/ITEM=QUANTITY. */
export type Findings = { readonly [Kind in Shortfall]?: readonly string[] | undefined };

export interface Packing {
  readonly goods: readonly Goods[];
  readonly pallets: readonly Pallet[];
}

/** The pallet or case with this code, and the pallet that it is or is on. */
export function findPackage({ pallets }: Packing, sscc: string | undefined) {
  for (const pallet of pallets) {
    const found = [pallet, ...pallet.cases].find((it) => it.sscc === sscc);
    if (found !== undefined) return { ...found, pallet };
  }
  return undefined;
}

const BY_QUANTITY = /^(?!https?:)(?:(\d{18})\/?)?(.*)=(.+)$/s;
/** Each entry is compared with all earlier ones. */
const ENTRIES_MAX = 1_000;
const WHOLE_SHIPMENT = "";

/** With `only`, all reported goods must be on that pallet. */
export function differencesOf(packing: Packing, findings: Findings, only?: Pallet): ReceiptDifference[] {
  const { goods } = packing;
  const all = contentsOf(goods);
  const findSerials = serialFinder(goods);
  const reported: (Content & { readonly kind: Shortfall })[] = [];
  /** What has not been reported yet, by SSCC. */
  const remaining = new Map<string, readonly Content[]>();
  const byQuantity = (text: string, within: readonly Content[], name: string, amount: string) => {
    const named = name === "" ? within : contentsNamed(goods, within, name);
    if (named.length > 1 && amount !== "all") {
      throw new InputError(
        `${text} fits several items`,
        "Write ITEM=QUANTITY or SSCC/ITEM=QUANTITY, with the item's number.",
        "AMBIGUOUS",
      );
    }
    const taken = mergeContents(reported);
    const unreported = named.map(({ item, quantity, positions }) => ({
      item,
      quantity,
      positions:
        positions && subtractPositions(positions, taken.find((it) => it.item === item)?.positions ?? []),
    }));
    return takeQuantity(goods, unreported, amount);
  };
  const entries = SHORTFALLS.flatMap((kind) => (findings[kind] ?? []).map((text) => ({ kind, text })));
  if (entries.length > ENTRIES_MAX) {
    throw new InputError(
      `got ${entries.length} differences, and the limit is ${ENTRIES_MAX}`,
      "Report whole pallets, ranges of serial numbers or quantities.",
    );
  }
  // A quantity takes the lowest pieces that no other entry names, so the most specific entries go first.
  const rank = (text: string) => (BY_QUANTITY.test(text) ? (/^\d{18}/.test(text) ? 1 : 2) : 0);
  for (const { kind, text } of entries.sort((a, b) => rank(a.text) - rank(b.text))) {
    const [, sscc, name = "", amount] = BY_QUANTITY.exec(text) ?? [];
    const box = findPackage(packing, amount === undefined ? ssccIn(text) : sscc);
    if (sscc !== undefined && box === undefined) {
      throw new InputError(`${sscc} is not in this shipment`, "Check the code.", "NOT_FOUND");
    }
    const contents =
      amount === undefined
        ? (box?.contents ?? findSerials(text))
        : byQuantity(text, box?.contents ?? all, name, amount);
    if (only && ((box && box.pallet !== only) || !subtractContents(only.contents, contents))) {
      throw new InputError(`${text} is not on this pallet`, "Report it with its own pallet.", "NOT_FOUND");
    }
    const scopes = [{ sscc: WHOLE_SHIPMENT, contents: all }, ...(box ? [box, box.pallet] : [])];
    for (const [code, whole] of new Map(scopes.map((it) => [it.sscc, it.contents]))) {
      const rest = subtractContents(remaining.get(code) ?? whole, contents);
      if (rest === undefined) {
        throw new InputError(
          `${text} overlaps another difference`,
          "Report each piece only once.",
          "QUANTITY_EXCEEDED",
        );
      }
      remaining.set(code, rest);
    }
    reported.push(...contents.map((it) => ({ ...it, kind })));
  }
  return mergeContents(reported).map(({ item, positions }) => {
    const total = (kind: Shortfall) =>
      Quantity.of(
        reported.reduce((sum, it) => sum + (it.item === item && it.kind === kind ? it.quantity : 0), 0),
      );
    return {
      item,
      missing: total("missing"),
      damaged: total("damaged"),
      rejected: total("rejected"),
      positions,
    };
  });
}
