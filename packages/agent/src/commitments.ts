/** An agent's durable list of its bids and orders. Its spending limits depend on no node. */

import { InputError, type Outbox } from "@touchmark/client";
import { type CurrencyFormat, formatMoney } from "@touchmark/client/text";
import {
  Amount,
  boolean,
  DAY,
  decode,
  encode,
  equalBytes,
  type Id,
  idSchema,
  integer,
  isRejection,
  list,
  must,
  Nanos,
  optional,
  Quantity,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { BILL_PARTS_MAX, ORDER_UNITS_MAX } from "@touchmark/state";
import { Declined } from "./declined.ts";
import type { Limits } from "./policy.ts";

/** The open ones and those of the last day. */
const COMMITMENTS_MAX = 2_000;
/** One for each part, and one each for the material, the inspections and the file. */
const COSTS_MAX = BILL_PARTS_MAX + 3;
const COST_NAME_BYTES_MAX = 32;
export const ORDER_LOTS_MAX = 128;
const KEY = "commitments";

const commitment = tuple({
  /** A bid gets its `order` when it wins. A direct order has no `rfq`. */
  rfq: optional(idSchema("rfq")),
  bid: optional(idSchema("bid")),
  order: optional(idSchema("ordr")),
  /** The most that it takes from the agent's balance, and when that was last raised. */
  amount: Amount.schema,
  at: Nanos.schema,
  /** The highest cost that was reserved for each item that the order needs. */
  costs: list(tuple({ name: text(1, COST_NAME_BYTES_MAX), amount: Amount.schema }), 0, COSTS_MAX),
  /** The lots that were bought for the order, or that its purchases complement. Other orders do not use them. */
  lots: list(idSchema("lot"), 0, ORDER_LOTS_MAX),
  /** The stock on which the agent counted when it committed itself. */
  stock: list(tuple({ lot: idSchema("lot"), quantity: Quantity.schema }), 0, ORDER_LOTS_MAX),
  /** The inspections that are ordered and not yet paid, each with the length of the unit's digital thread before. */
  inspecting: list(
    tuple({ unit: idSchema("unit"), seq: integer(0, Number.MAX_SAFE_INTEGER) }),
    0,
    ORDER_UNITS_MAX,
  ),
  /** The number of all ordered inspections. */
  inspections: integer(0, Number.MAX_SAFE_INTEGER),
  /** The agent has downloaded and checked the design's file. */
  hasFile: boolean,
  /** The stock jobs that make the order's parts. */
  jobs: list(tuple({ version: idSchema("vers"), job: idSchema("job") }), 0, BILL_PARTS_MAX),
  isOpen: boolean,
});
export type Commitment = ValueOf<typeof commitment>;
const commitments = list(commitment, 0, COMMITMENTS_MAX);

type Subject = Partial<Pick<Commitment, "rfq" | "order">>;

const NEW_COMMITMENT = {
  bid: undefined,
  costs: [],
  lots: [],
  stock: [],
  inspecting: [],
  inspections: 0,
  hasFile: false,
  jobs: [],
  isOpen: true,
};

/** The current total cost of some items, by name. */
export type Costs = Readonly<Record<string, number>>;

interface CostRequest {
  readonly costs: Costs;
  readonly bond: Amount;
  /** What a default costs the maker: its earnings, and the part of its bond that the buyer would receive. */
  readonly atStake: Amount;
}

function isAbout(it: Commitment, { rfq, order }: Subject): boolean {
  const isSame = (a: Uint8Array | undefined, b: Uint8Array | undefined) => a && b && equalBytes(a, b);
  return isSame(it.rfq, rfq) === true || isSame(it.order, order) === true;
}

export class Commitments {
  private readonly outbox: Outbox;
  private readonly limits: Limits;
  private readonly currency: CurrencyFormat;

  constructor(outbox: Outbox, limits: Limits, currency: CurrencyFormat) {
    this.outbox = outbox;
    this.limits = limits;
    this.currency = currency;
  }

  async open(): Promise<readonly Commitment[]> {
    return decodeAll((await this.outbox.get(KEY))?.bytes).filter((it) => it.isOpen);
  }

  async find(subject: Subject): Promise<Commitment | undefined> {
    return decodeAll((await this.outbox.get(KEY))?.bytes).find((it) => isAbout(it, subject));
  }

  /** Reserves `amount` for the subject before anything is signed, or throws `Declined`. Repeating it is free. */
  reserve(subject: Subject, amount: Amount, now: Nanos): Promise<void> {
    return this.update((all) => {
      const before = all.find((it) => isAbout(it, subject));
      if (before !== undefined && amount <= before.amount) return all;
      const others = othersThan(before, all, now);
      this.checkLimits(others, amount, now);
      const { rfq, order } = subject;
      return [...others, { ...NEW_COMMITMENT, rfq, order, ...before, amount, at: now }];
    });
  }

  /**
   * Updates a reservation before anything is bought, or throws `Declined`. Each item counts at its highest
   * cost so far. Otherwise a designer could raise one royalty after another, and collect the limit for each part.
   */
  reserveCosts(subject: Subject, { costs, bond, atStake }: CostRequest, now: Nanos): Promise<void> {
    return this.update((all) => {
      const before = must(
        all.find((it) => isAbout(it, subject)),
        "the commitment of an order in production",
      );
      const highest = new Map<string, number>(before.costs.map((it) => [it.name, it.amount]));
      for (const [name, cost] of Object.entries(costs)) {
        highest.set(name, Math.max(cost, highest.get(name) ?? 0));
      }

      const total = [...highest.values()].reduce((sum, it) => sum + it, 0);
      const isRaised = total + bond > before.amount;
      if (isRaised) this.checkLimits(othersThan(before, all, now), total + bond, now);
      if (isRaised && total > atStake) {
        throw new Declined(
          `a person must decide, because the purchases now cost ${formatMoney(total, this.currency)}, which is more than you would lose by not delivering`,
        );
      }

      const after = {
        ...before,
        costs: [...highest].map(([name, amount]) => ({ name, amount: Amount.of(amount) })),
        ...(isRaised && { amount: Amount.of(total + bond), at: now }),
      };
      return all.map((it) => (it === before ? after : it));
    });
  }

  async assignLots(subject: Subject, ids: readonly Id<"lot">[]): Promise<void> {
    const known = (await this.find(subject))?.lots ?? [];
    const lots = [...known, ...ids.filter((id) => !known.some((it) => equalBytes(it, id)))];
    if (lots.length > ORDER_LOTS_MAX) {
      throw new Declined(
        `a person must make the order, because its material is in more than ${ORDER_LOTS_MAX} lots`,
      );
    }
    if (lots.length > known.length) await this.change(subject, { lots });
  }

  change(subject: Subject, change: Partial<Omit<Commitment, "amount" | "at">>): Promise<void> {
    return this.update((all) => all.map((it) => (isAbout(it, subject) ? { ...it, ...change } : it)));
  }

  /** For a bid that has provably cost nothing. */
  release(subject: Subject): Promise<void> {
    return this.update((all) => all.filter((it) => !isAbout(it, subject)));
  }

  private checkLimits(others: readonly Commitment[], amount: number, now: Nanos): void {
    const { perOrder, perDay, openOrders } = this.limits;
    const money = (it: number) => formatMoney(it, this.currency);
    const today = others.reduce((sum, it) => sum + (now - it.at < DAY ? it.amount : 0), 0);
    if (amount > perOrder) {
      throw new Declined(`it can cost ${money(amount)}, and limits.per-order is ${money(perOrder)}`);
    }
    if (today + amount > perDay) {
      throw new Declined(
        `it can cost ${money(amount)}, and ${money(Math.max(0, perDay - today))} of limits.per-day is left`,
      );
    }
    if (others.filter((it) => it.isOpen).length >= openOrders || others.length >= COMMITMENTS_MAX) {
      throw new Declined(`open bids and orders have reached limits.open-orders, which is ${openOrders}`);
    }
  }

  private async update(change: (all: readonly Commitment[]) => readonly Commitment[]): Promise<void> {
    for (;;) {
      const stored = await this.outbox.get(KEY);
      const before = decodeAll(stored?.bytes);
      const after = change(before);
      if (after === before) return;
      if (await this.outbox.replace(KEY, stored, { fingerprint: KEY, bytes: encode(commitments, after) })) {
        return;
      }
    }
  }
}

/** The other commitments that still count towards a limit. */
function othersThan(own: Commitment | undefined, all: readonly Commitment[], now: Nanos) {
  return all.filter((it) => it !== own && (it.isOpen || now - it.at < DAY));
}

function decodeAll(bytes: Uint8Array | undefined): readonly Commitment[] {
  const all = bytes === undefined ? [] : decode(commitments, bytes);
  if (!isRejection(all)) return all;
  throw new InputError(
    "the agent's list of commitments is corrupt",
    "Restore the home directory from a backup.",
  );
}
