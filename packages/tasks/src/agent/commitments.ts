/** An agent's durable list of its bids and orders. Its spending limits depend on no node. */

import type { Outbox } from "@touchmark/client";
import { InputError } from "@touchmark/client";
import { type CurrencyFormat, formatMoney } from "@touchmark/client/text";
import {
  Amount,
  boolean,
  DAY,
  decode,
  encode,
  equalBytes,
  idSchema,
  isRejection,
  list,
  must,
  Nanos,
  optional,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { BILL_PARTS_MAX } from "@touchmark/state";
import type { Limits } from "./policy.ts";
import { Declined } from "./pricing.ts";

const COMMITMENTS_MAX = 10_000;
const KEY = "commitments";

const commitment = tuple({
  /** A bid gets its `order` when it wins. A direct order has no `rfq`. */
  rfq: optional(idSchema("rfq")),
  bid: optional(idSchema("bid")),
  order: optional(idSchema("ordr")),
  /** The most that it takes from the agent's balance, and when that was last raised. */
  amount: Amount.schema,
  at: Nanos.schema,
  /** The highest cost that was reserved for each line of the bill. */
  partCosts: list(Amount.schema, 0, BILL_PARTS_MAX),
  /** The stock jobs that make the order's parts. */
  jobs: list(tuple({ version: idSchema("vers"), job: idSchema("job") }), 0, BILL_PARTS_MAX),
  isOpen: boolean,
});
export type Commitment = ValueOf<typeof commitment>;
const commitments = list(commitment, 0, COMMITMENTS_MAX);

type Subject = Partial<Pick<Commitment, "rfq" | "order">>;

interface PartsRequest {
  /** The current cost of each line of the bill. */
  readonly costs: readonly Amount[];
  readonly bond: Amount;
  /** What the order pays the maker. */
  readonly earned: Amount;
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
      const empty = { rfq, order, bid: undefined, partCosts: [], jobs: [], isOpen: true };
      return [...others, { ...empty, ...before, amount, at: now }];
    });
  }

  /**
   * Updates a reservation before parts are bought or made, or throws `Declined`. Each part counts at its highest
   * cost so far. Otherwise a designer could raise one royalty after another, and collect the limit for each part.
   */
  reserveParts(subject: Subject, { costs, bond, earned }: PartsRequest, now: Nanos): Promise<void> {
    return this.update((all) => {
      const before = must(
        all.find((it) => isAbout(it, subject)),
        "the commitment of an order in production",
      );
      const partCosts = costs.map((it, line) => Amount.of(Math.max(it, before.partCosts[line] ?? 0)));
      const total = partCosts.reduce((sum: number, it) => sum + it, 0);
      const others = othersThan(before, all, now);
      if (total + bond <= before.amount) return all.map((it) => (it === before ? { ...it, partCosts } : it));
      this.checkLimits(others, total + bond, now);
      if (total > earned + bond)
        throw new Declined(
          `a person must decide, because the parts now cost ${formatMoney(total, this.currency)}, which is more than the order's earnings and bond`,
        );
      return [...others, { ...before, partCosts, amount: Amount.of(total + bond), at: now }];
    });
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
    if (amount > perOrder)
      throw new Declined(`it can cost ${money(amount)}, and limits.per-order is ${money(perOrder)}`);
    if (today + amount > perDay)
      throw new Declined(
        `it can cost ${money(amount)}, and ${money(Math.max(0, perDay - today))} of limits.per-day is left`,
      );
    if (others.filter((it) => it.isOpen).length >= openOrders || others.length >= COMMITMENTS_MAX)
      throw new Declined(`open bids and orders have reached limits.open-orders, which is ${openOrders}`);
  }

  private async update(change: (all: readonly Commitment[]) => readonly Commitment[]): Promise<void> {
    for (;;) {
      const stored = await this.outbox.get(KEY);
      const before = decodeAll(stored?.bytes);
      const after = change(before);
      if (after === before) return;
      if (await this.outbox.replace(KEY, stored, { fingerprint: KEY, bytes: encode(commitments, after) }))
        return;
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
