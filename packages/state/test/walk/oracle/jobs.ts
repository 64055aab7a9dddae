/**
 * J-1, J-4, J-6 once more: what jobs have of lots, what they make of it, and what that pays to whom. Which machine, kit and
 * licence a job may have is looked at by invariants.
 */
import type { Op } from "../../../src/modules/all.ts";
import type { Book, Deal, Deed, Goods, Task } from "./book.ts";
import {
  addFree,
  draw,
  type Effect,
  giveBack,
  moveHeld,
  needFree,
  needOpener,
  needRoom,
  type OpOf,
  spend,
  take,
} from "./money.ts";
import { show } from "./names.ts";
import { sharedOut } from "./payouts.ts";

interface Taken {
  readonly lot: string;
  readonly quantity: bigint;
}

function takenOf(lots: OpOf<"job.open">["lots"]): readonly Taken[] {
  return lots.map(({ lot, quantity }) => ({ lot: show(lot), quantity: BigInt(quantity) }));
}

/** An offer past its time is taken off on the way (L-11). */
function openLot(deed: Deed, id: string): Goods | undefined {
  const lot = deed.book.lots.get(id);
  const isOver = lot?.offer !== undefined && deed.now > lot.offer.until;
  return lot !== undefined && isOver ? { ...lot, offer: undefined, status: "OPEN" } : lot;
}

function reserve(deed: Deed, { lot: id, quantity }: Taken): void {
  const { book, acting: owner } = deed;
  const lot = openLot(deed, id);
  if (lot === undefined) return;
  if (book.lots.get(id)?.offer !== undefined) {
    book.stopAlarm("lot.offerExpires", id);
    deed.tell("lot.offerLapsed", { lot: id });
  }
  book.lots.set(id, { ...lot, reserved: lot.reserved + quantity });
  deed.tell("lot.reserved", { lot: id, owner, quantity });
}

function open(deed: Deed, op: OpOf<"job.open">): Effect {
  const { book, acting: maker = "" } = deed;
  const { purpose } = op;
  const lots = takenOf(op.lots);
  const qty = BigInt(op.qty);
  needOpener(deed);
  for (const { lot: id, quantity } of lots) {
    const lot = openLot(deed, id);
    deed.need(quantity > 0n, "QUANTITY_ZERO");
    deed.need(lot === undefined || quantity <= lot.left - lot.reserved, "QUANTITY_EXCEEDED");
    deed.need(lot === undefined || lot.owner === maker, "NOT_YOURS");
  }
  const plan = planOf(book, purpose);
  const isStock = purpose.kind === "stock";
  const owed = isStock && plan !== undefined ? (sumOf(plan.table) + plan.fee) * qty : 0n;
  if (owed > 0n && plan !== undefined) needFree(deed, maker, plan.currency, owed);
  if (plan === undefined) return undefined;
  return () => {
    const job = deed.newId("job");
    for (const it of lots) reserve(deed, it);
    const held = { payer: maker, currency: plan.currency, left: owed, until: undefined };
    const hold = owed === 0n ? undefined : take(deed, { ...held, owner: { kind: "object", id: job } });
    const reserved = new Map(lots.map(({ lot, quantity }) => [lot, quantity]));
    book.tasks.set(job, { ...plan, maker, type: purpose.kind, lots: reserved, qty, made: 0n, hold });
    book.setAlarm("job.overdue", op.dueBy, job);
  };
}

function sumOf(table: Deal["table"]): bigint {
  return [...table.values()].reduce((sum, it) => sum + it, 0n);
}

/** An order's stands in the book since it was placed; everything else is as it is now. */
function planOf(book: Book, purpose: OpOf<"job.open">["purpose"]): Deal | undefined {
  if (purpose.kind === "order") return book.deals.get(show(purpose.order));
  const kit = purpose.kind === "stock" && purpose.kit !== undefined ? show(purpose.kit) : undefined;
  return dealOf(book, show(purpose.version), kit);
}

/** What a unit of a version pays now, to whom. */
function dealOf(book: Book, version: string, kit: string | undefined): Deal | undefined {
  const work = book.works.get(version);
  const fee = kit === undefined ? 0n : (book.kits.get(kit)?.fee ?? 0n);
  return work && { version, currency: work.currency, table: work.table, kit, fee };
}

/** D-3, D-8: to the authors of each version in the table; of a contested one it waits. */
export function payRoyalties(deed: Deed, hold: string, table: Task["table"], units: bigint): void {
  const { book } = deed;
  for (const [version, each] of table) {
    const [amount, held] = [each * units, book.holds.get(hold)];
    const work = book.works.get(version);
    if (amount === 0n || held === undefined || work === undefined) continue;
    const dispute = book.disputes.get(version);
    if (dispute !== undefined) {
      const mine = { payer: dispute.contester, owner: { kind: "object", id: version } } as const;
      const royalties = moveHeld(deed, hold, amount, dispute.royalties ?? mine);
      book.disputes.set(version, { ...dispute, royalties });
      continue;
    }
    const shares = sharedOut(
      amount,
      work.authors.map((it) => it.bps),
    );
    draw(book, hold, held, amount);
    for (const [i, { payee }] of work.authors.entries()) addFree(book, payee, held.currency, shares[i] ?? 0n);
  }
}

export function payFee(
  book: Book,
  hold: string,
  { kit, fee }: Pick<Task, "kit" | "fee">,
  units: bigint,
): void {
  const [held, author] = [book.holds.get(hold), book.kits.get(kit ?? "")?.author];
  if (held === undefined || author === undefined || fee === 0n) return;
  draw(book, hold, held, fee * units);
  addFree(book, author, held.currency, fee * units);
}

/** J-4: of each class between the least and the most that so many pieces take. */
function needMass(deed: Deed, version: string, consumed: readonly Taken[], pieces: bigint): void {
  for (const it of deed.book.works.get(version)?.materials ?? []) {
    const lots = consumed.filter(({ lot }) => {
      const goods = deed.book.lots.get(lot);
      return goods?.class === it.class && goods.unit === it.unit;
    });
    const sum = lots.reduce((total, { quantity }) => total + quantity, 0n);
    deed.need(sum >= it.min * pieces && sum <= it.max * pieces, "MASS_OUT_OF_BOUNDS");
  }
}

function produce(deed: Deed, op: OpOf<"job.produce">): Effect {
  const { book } = deed;
  const id = show(op.job);
  const task = book.tasks.get(id);
  deed.need(task !== undefined, "NOT_FOUND");
  if (task === undefined) return undefined;
  const { maker, version, type } = task;
  const consumed = takenOf(op.consumed);
  const [made, scrap] = [BigInt(op.units.length), BigInt(op.scrap)];
  const serials = op.units.map((it) => `${maker} ${it.serial}`);
  deed.need(maker === deed.acting, "NOT_YOURS");
  deed.need(made + scrap > 0n && consumed.every((it) => it.quantity > 0n), "QUANTITY_ZERO");
  deed.need(task.made + made <= task.qty, "QUANTITY_EXCEEDED");
  const left = new Map(task.lots);
  for (const { lot, quantity } of consumed) {
    deed.need(quantity <= (left.get(lot) ?? 0n), "QUANTITY_EXCEEDED");
    left.set(lot, (left.get(lot) ?? 0n) - quantity);
  }
  needMass(deed, version, consumed, made + scrap);
  deed.need(
    !serials.some((it) => book.serials.has(it)) && new Set(serials).size === serials.length,
    "DUPLICATE",
  );
  return () => {
    for (const { lot: name, quantity } of consumed) {
      const lot = book.lots.get(name);
      if (lot === undefined) continue;
      const [rest, reserved, used] = [lot.left - quantity, lot.reserved - quantity, lot.consumed + quantity];
      const status = rest === 0n ? "EXHAUSTED" : lot.status;
      book.lots.set(name, { ...lot, left: rest, reserved, consumed: used, status });
      deed.tell("lot.consumed", { lot: name, owner: lot.owner, quantity });
    }
    book.tasks.set(id, { ...task, lots: left, made: task.made + made });
    if (type === "stock" && task.hold !== undefined) {
      payRoyalties(deed, task.hold, task.table, made);
      payFee(book, task.hold, task, made);
    }
    for (const serial of serials) {
      book.serials.add(serial);
      book.madeBy.set(deed.newId("unit"), id);
    }
  };
}

/** J-6: what it had reserved, and didn't use. An order that is cancelled ends its jobs so, too. */
export function endTask(deed: Deed, id: string): void {
  const { book } = deed;
  const task = book.tasks.get(id);
  deed.need(task !== undefined, "NOT_FOUND");
  if (task === undefined) return;
  for (const [name, quantity] of task.lots) {
    const lot = book.lots.get(name);
    if (lot === undefined || quantity === 0n) continue;
    book.lots.set(name, { ...lot, reserved: lot.reserved - quantity });
    deed.tell("lot.released", { lot: name, owner: lot.owner, quantity });
  }
  const held = task.hold === undefined ? undefined : book.holds.get(task.hold);
  if (task.hold !== undefined && held !== undefined) giveBack(deed, task.hold, held);
  const none = new Map([...task.lots.keys()].map((lot) => [lot, 0n]));
  book.tasks.set(id, { ...task, lots: none, hold: undefined });
  book.stopAlarm("job.overdue", id);
}

function end(deed: Deed, op: OpOf<"job.close" | "job.abort">): Effect {
  const id = show(op.job);
  const task = deed.book.tasks.get(id);
  deed.need(task !== undefined, "NOT_FOUND");
  deed.need(task === undefined || task.maker === deed.acting, "NOT_YOURS");
  return () => endTask(deed, id);
}

/** U-5: what an order was to pay, its maker pays: by the table as it was when the order was placed. */
function regularise(deed: Deed, op: OpOf<"unit.regularise">): Effect {
  const { book, acting: payer = "" } = deed;
  const task = book.tasks.get(book.madeBy.get(show(op.unit)) ?? "");
  if (task === undefined) return undefined;
  const { currency, table, fee } = task;
  const owed = [...table.values()].reduce((sum, it) => sum + it, fee);
  if (owed > 0n) needFree(deed, payer, currency, owed);
  return () => {
    if (owed === 0n) return;
    const owner = { kind: "object", id: show(op.unit) } as const;
    const hold = take(deed, { payer, currency, left: owed, owner, until: undefined });
    payRoyalties(deed, hold, table, 1n);
    payFee(book, hold, task, 1n);
  };
}

/** U-2: only the one to whom a unit was offered last takes it, and pays whoever offered it. */
function accept(deed: Deed, op: OpOf<"unit.accept">): Effect {
  const { book, acting: to = "" } = deed;
  const offer = book.unitOffers.get(show(op.unit));
  deed.need(offer === undefined || offer.to === to, "NOT_YOURS");
  const from = offer?.by;
  const price = op.price && { currency: op.price.currency, amount: BigInt(op.price.amount) };
  if (price !== undefined && from !== undefined) {
    needFree(deed, to, price.currency, price.amount);
    needRoom(deed, from, price.currency, price.amount);
  }
  return () => {
    if (price === undefined || from === undefined) return;
    spend(deed, price.currency, price.amount);
    addFree(book, from, price.currency, price.amount);
    deed.tell("pay.transferred", { ...price, from: to, to: from });
  };
}

/** What an operation on jobs asks and does. */
export function jobEffect(deed: Deed, op: Op): Effect | "other" {
  switch (op.kind) {
    case "job.open":
      return open(deed, op);
    case "job.produce":
      return produce(deed, op);
    case "job.close":
    case "job.abort":
      return end(deed, op);
    case "unit.regularise":
      return regularise(deed, op);
    case "unit.accept":
      return accept(deed, op);
    default:
      return "other";
  }
}
