/** The physical goods and money. This file knows nothing about the ledger. */
import type { Prng } from "@touchmark/core";

export const COMPANIES = ["Mia", "Max", "Cy"] as const;
type Company = (typeof COMPANIES)[number];
export const CUSTOMERS = ["Nord", "Ost", "West"] as const;
export type Holder = Company | (typeof CUSTOMERS)[number];

export const PARTS = ["resin", "bush", "hinge"] as const;
type Part = (typeof PARTS)[number];
export const MAKERS = { resin: "Mia", bush: "Mia", hinge: "Max" } as const;
export const INPUTS = { bush: "resin", hinge: "bush" } as const;
export const INPUT_PER_PIECE = 2;

/** Goods with the same history, in one place. */
export interface Bin {
  readonly holder: Holder;
  readonly part: Part;
  readonly isSerialised: boolean;
  /** Positions in the batch. For bulk goods, only the length matters. */
  pieces: readonly number[];
  /** The deliveries of resin that the goods really contain. */
  readonly contains: readonly number[];
}

/** Goods that really changed hands. */
export interface Delivery {
  readonly from: Bin;
  readonly goods: Bin;
  readonly count: number;
  readonly price: number;
  returned: number;
  /** The pieces that are on the delivery note, but never left. */
  overstated: number;
}

/** What happened to goods within one company. */
interface Change {
  readonly kind: "added" | "used" | "scrapped";
  readonly bin: Bin;
  readonly count: number;
}

export function sequence(length: number, first = 0): number[] {
  return Array.from({ length }, (_, at) => first + at);
}

export class Model {
  readonly bins = new Set<Bin>();
  readonly deliveries: Delivery[] = [];
  readonly changes: Change[] = [];
  private readonly payments: { from: Holder; to: Holder; cents: number }[] = [];
  private readonly random: Prng;

  constructor(random: Prng) {
    this.random = random;
  }

  add(bin: Bin): Bin {
    this.bins.add(bin);
    return bin;
  }

  /** Returns goods that no longer exist. */
  remove(bin: Bin, count: number): Bin {
    const pieces = this.random.shuffle(bin.pieces);
    bin.pieces = pieces.slice(count);
    return { ...bin, pieces: pieces.slice(0, count) };
  }

  /** Goods that were bought outside the network, made or found. */
  create(bin: Bin): Bin {
    this.changes.push({ kind: "added", bin, count: bin.pieces.length });
    return this.add(bin);
  }

  destroy(kind: "used" | "scrapped", bin: Bin, count: number): Bin {
    this.changes.push({ kind, bin, count });
    return this.remove(bin, count);
  }

  /** Goods that were taken for scrap turn up again. */
  salvage(bin: Bin, count: number): Bin {
    this.changes.push({ kind: "scrapped", bin, count: -count });
    return this.add({ ...bin, pieces: sequence(count) });
  }

  move(bin: Bin, count: number, holder = bin.holder): Bin {
    return this.add({ ...this.remove(bin, count), holder });
  }

  deliver(from: Bin, count: number, to: Holder, price = 0): Delivery {
    const delivery = { from, goods: this.move(from, count, to), count, price, returned: 0, overstated: 0 };
    this.deliveries.push(delivery);
    this.payments.push({ from: to, to: from.holder, cents: count * price });
    return delivery;
  }

  giveBack(delivery: Delivery, count: number): Bin {
    const { from, goods, price } = delivery;
    delivery.returned += count;
    this.payments.push({ from: from.holder, to: goods.holder, cents: count * price });
    return this.move(goods, count, from.holder);
  }

  make(part: Part, inputs: readonly Bin[]): Bin {
    return this.create({
      holder: MAKERS[part],
      part,
      isSerialised: this.random.chance(0.5),
      pieces: sequence(inputs.flatMap((it) => it.pieces).length / INPUT_PER_PIECE),
      contains: inputs.flatMap((it) => it.contains),
    });
  }

  stock(holder: Holder, part: Part): number {
    return [...this.bins].flatMap((it) => (it.holder === holder && it.part === part ? it.pieces : [])).length;
  }

  income(company: Company): number {
    const total = (side: "from" | "to") =>
      this.payments.filter((it) => it[side] === company).reduce((sum, it) => sum + it.cents, 0);
    return total("to") - total("from");
  }
}
