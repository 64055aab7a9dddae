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

export function sequence(length: number, first = 0): number[] {
  return Array.from({ length }, (_, at) => first + at);
}

export class Model {
  readonly bins = new Set<Bin>();
  /** Each time that goods really changed hands. */
  readonly deliveries: { from: Bin; to: Holder; count: number }[] = [];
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

  move(bin: Bin, count: number, holder = bin.holder): Bin {
    if (holder !== bin.holder) this.deliveries.push({ from: bin, to: holder, count });
    return this.add({ ...this.remove(bin, count), holder });
  }

  sell(bin: Bin, count: number, buyer: Company, price: number): Bin {
    this.payments.push({ from: buyer, to: bin.holder, cents: count * price });
    return this.move(bin, count, buyer);
  }

  make(part: Part, inputs: readonly Bin[]): Bin {
    return this.add({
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
