/** What has really happened to the goods and the money. This file knows nothing about the ledger's rules. */

/** A delivery, and the price per piece on which both sides now agree. */
export interface Sale {
  readonly shipment: string;
  readonly seller: string;
  readonly buyer: string;
  /** The delivery with which the seller got the goods. */
  readonly earlier: Sale | undefined;
  price: number;
  kept: number;
  /** The parties discuss one return or correction at a time. */
  isBusy: boolean;
}

/**
 * How one bin stems from another. The goods contain nothing of a lot that their job only `reserved`, or that a
 * `mistaken` entry named.
 */
export type Relation = "split" | "passedOn" | "consumed" | "reserved" | "mistaken";

export interface Origin {
  readonly bin: Bin;
  readonly relation: Relation;
  readonly at: bigint;
  /** When the maker corrected a mistaken entry. */
  correctedAt?: bigint;
}

/** Goods with one history and one owner. They get a new bin when they change hands. */
export interface Bin {
  readonly name: string;
  readonly owner: string;
  readonly material: string;
  readonly origins: Origin[];
  readonly sale: Sale | undefined;
  lot: string;
  quantity: number;
  /** Set while the goods are away, or wait for a job or a correction. */
  isBusy: boolean;
}

/** The source is really defective, and so is everything that contains it. */
export interface Defect {
  readonly source: Bin;
  /** The id of the warning with which it was reported. */
  readonly warning: string;
  readonly kind: "inspection" | "recall" | "block" | "laboratory";
  readonly at: bigint;
}

const isReal = ({ relation }: Origin) => relation !== "reserved" && relation !== "mistaken";

/** The bin and all that it stems from. */
export function ancestorsOf(bin: Bin, follows: (origin: Origin) => boolean = () => true): Set<Bin> {
  const found = new Set([bin]);
  for (const { origins } of found) for (const it of origins.filter(follows)) found.add(it.bin);
  return found;
}

/** A certifier blocks the goods that the records name at that time. Their maker cannot overrule it afterwards. */
function contains(bin: Bin, { source, kind, at }: Defect): boolean {
  const wasRecorded = ({ relation, correctedAt = at }: Origin) =>
    relation === "mistaken" && correctedAt >= at;
  return ancestorsOf(bin, (it) => isReal(it) || (kind === "block" && wasRecorded(it))).has(source);
}

/** An owner's inspection does not reach the goods that it had already passed on unchanged. */
export function needsWarning(bin: Bin, defect: Defect): boolean {
  const isUnchanged = (it: Bin) => ancestorsOf(it, ({ relation }) => relation === "split").has(defect.source);
  const isOutOfReach = (it: Origin) =>
    defect.kind === "inspection" && it.relation === "passedOn" && it.at < defect.at && isUnchanged(it.bin);
  return ancestorsOf(bin, (it) => isReal(it) && !isOutOfReach(it)).has(defect.source);
}

/** Nobody can check a job's use of its reserved lots, or a correction. So warnings may follow both. */
export function mayContain(bin: Bin, { source }: Defect): boolean {
  return ancestorsOf(bin).has(source);
}

export function hasUnprovenOrigin(bin: Bin): boolean {
  return [...ancestorsOf(bin)].some((it) => !it.origins.every(isReal));
}

/** Whether the goods have been with their seller again since the sale. */
export function hasRevisitedSeller(bin: Bin): boolean {
  const isAfterSale = (it: Bin) => [...ancestorsOf(it)].some(({ sale }) => sale === bin.sale);
  return [...ancestorsOf(bin)].some((it) => it.owner === bin.sale?.seller && isAfterSale(it));
}

export class Reality {
  readonly bins: Bin[] = [];
  readonly defects: Defect[] = [];
  private readonly incomes = new Map<string, number>();

  add(goods: Omit<Bin, "name" | "isBusy">): Bin {
    const bin = { ...goods, name: `#${this.bins.length + 1}`, isBusy: false };
    this.bins.push(bin);
    return bin;
  }

  isDefective(bin: Bin): boolean {
    return this.defects.some((it) => contains(bin, it));
  }

  /** Separates the causes for which a ledger could suspect good goods. */
  describeGood(bins: readonly Bin[]): string {
    const isLinked = (follows: (origin: Origin) => boolean) =>
      bins.some((bin) => this.defects.some(({ source }) => ancestorsOf(bin, follows).has(source)));
    if (!isLinked(() => true)) return "good goods";
    const isMakers = (bin: Bin) =>
      [...ancestorsOf(bin)].some((it) => it.owner === bin.owner && !it.origins.every(isReal));
    const goods = bins.some(isMakers) ? "a maker's goods" : "bought goods";
    const isReserved = isLinked((it) => it.relation !== "mistaken");
    return `${goods} that ${isReserved ? "only reserved" : "wrongly named"} bad material`;
  }

  owe(debtor: string, creditor: string, amount: number): void {
    this.incomes.set(debtor, this.incomeOf(debtor) - amount);
    this.incomes.set(creditor, this.incomeOf(creditor) + amount);
  }

  incomeOf(company: string): number {
    return this.incomes.get(company) ?? 0;
  }
}
