/** Turns what a receiver reports into the differences of a receipt. */
import { InputError } from "@touchmark/client";
import { Quantity } from "@touchmark/core";
import { type ReceiptDifference, subtractPositions } from "@touchmark/state";
import {
  type Content,
  contentsOf,
  mergeContents,
  type Pallet,
  subtractContents,
} from "../../shared/purchasing/packing-list.ts";
import { contentsNamed, type Goods, serialFinder, takeQuantity } from "./packing.ts";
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
const STARTS_WITH_SSCC = /^\d{18}/;
/** Each entry is compared with all earlier ones. */
const ENTRIES_MAX = 1_000;
const WHOLE_SHIPMENT = "";

/** One text of the findings. */
interface Entry {
  readonly kind: Shortfall;
  readonly text: string;
}

type ReportedContent = Content & { readonly kind: Shortfall };
type Package = NonNullable<ReturnType<typeof findPackage>>;

/** With `only`, all reported goods must be on that pallet. */
export function differencesOf(packing: Packing, findings: Findings, only?: Pallet): ReceiptDifference[] {
  const unreported = new UnreportedGoods(packing, only);

  // A quantity takes the lowest pieces that no other entry names, so the most specific entries go first.
  const entries = entriesOf(findings).sort(mostSpecificFirst);
  const reported = entries.flatMap((entry) => unreported.take(entry));

  return totalsByItem(reported);
}

function entriesOf(findings: Findings): Entry[] {
  const entries = SHORTFALLS.flatMap((kind) => (findings[kind] ?? []).map((text) => ({ kind, text })));
  if (entries.length > ENTRIES_MAX) {
    throw new InputError(
      `got ${entries.length} differences, and the limit is ${ENTRIES_MAX}`,
      "Report whole pallets, ranges of serial numbers or quantities.",
    );
  }
  return entries;
}

function mostSpecificFirst(a: Entry, b: Entry): number {
  return breadthOf(a) - breadthOf(b);
}

/** 0 for a package or serial numbers, 1 for a quantity in one package, and 2 for a quantity anywhere. */
function breadthOf({ text }: Entry): number {
  if (!BY_QUANTITY.test(text)) return 0;
  return STARTS_WITH_SSCC.test(text) ? 1 : 2;
}

/** The goods of a shipment that no entry has named yet. */
class UnreportedGoods {
  private readonly packing: Packing;
  private readonly only: Pallet | undefined;
  private readonly all: readonly Content[];
  private readonly findSerials: (text: string) => Content[];
  private readonly reported: Content[] = [];
  /** What has not been reported yet, by SSCC. */
  private readonly remaining = new Map<string, readonly Content[]>();

  constructor(packing: Packing, only: Pallet | undefined) {
    this.packing = packing;
    this.only = only;
    this.all = contentsOf(packing.goods);
    this.findSerials = serialFinder(packing.goods);
  }

  /** Removes and returns the goods that an entry names. */
  take({ kind, text }: Entry): ReportedContent[] {
    const { box, contents } = this.find(text);
    if (!this.isOnRequiredPallet(box, contents)) {
      throw new InputError(`${text} is not on this pallet`, "Report it with its own pallet.", "NOT_FOUND");
    }

    this.subtract(text, box, contents);

    const taken = contents.map((it) => ({ ...it, kind }));
    this.reported.push(...taken);
    return taken;
  }

  /** The goods that a text names, and their package if the text has an SSCC. */
  private find(text: string) {
    const [, sscc, name = "", amount] = BY_QUANTITY.exec(text) ?? [];
    const box = findPackage(this.packing, amount === undefined ? ssccIn(text) : sscc);
    if (sscc !== undefined && box === undefined) {
      throw new InputError(`${sscc} is not in this shipment`, "Check the code.", "NOT_FOUND");
    }

    if (amount === undefined) return { box, contents: box?.contents ?? this.findSerials(text) };
    return { box, contents: this.findQuantity(text, box?.contents ?? this.all, name, amount) };
  }

  private findQuantity(text: string, within: readonly Content[], name: string, amount: string) {
    const { goods } = this.packing;
    const named = name === "" ? within : contentsNamed(goods, within, name);
    if (named.length > 1 && amount !== "all") {
      throw new InputError(
        `${text} fits several items`,
        "Write ITEM=QUANTITY or SSCC/ITEM=QUANTITY, with the item's number.",
        "AMBIGUOUS",
      );
    }

    const taken = mergeContents(this.reported);
    const unreported = named.map(({ item, quantity, positions }) => {
      const takenPositions = taken.find((it) => it.item === item)?.positions ?? [];
      return { item, quantity, positions: positions && subtractPositions(positions, takenPositions) };
    });
    return takeQuantity(goods, unreported, amount);
  }

  private isOnRequiredPallet(box: Package | undefined, contents: readonly Content[]): boolean {
    const { only } = this;
    if (only === undefined) return true;
    if (box && box.pallet !== only) return false;
    return subtractContents(only.contents, contents) !== undefined;
  }

  /** Subtracts the goods from the whole shipment, from their package and from its pallet. */
  private subtract(text: string, box: Package | undefined, contents: readonly Content[]): void {
    const scopes = new Map([[WHOLE_SHIPMENT, this.all]]);
    if (box) {
      scopes.set(box.sscc, box.contents);
      scopes.set(box.pallet.sscc, box.pallet.contents);
    }

    for (const [code, whole] of scopes) {
      const rest = subtractContents(this.remaining.get(code) ?? whole, contents);
      if (rest === undefined) {
        throw new InputError(
          `${text} overlaps another difference`,
          "Report each piece only once.",
          "QUANTITY_EXCEEDED",
        );
      }
      this.remaining.set(code, rest);
    }
  }
}

function totalsByItem(reported: readonly ReportedContent[]): ReceiptDifference[] {
  return mergeContents(reported).map(({ item, positions }) => {
    const total = (kind: Shortfall) => {
      const matching = reported.filter((it) => it.item === item && it.kind === kind);
      return Quantity.of(matching.reduce((sum, it) => sum + it.quantity, 0));
    };
    return {
      item,
      missing: total("missing"),
      damaged: total("damaged"),
      rejected: total("rejected"),
      positions,
    };
  });
}
