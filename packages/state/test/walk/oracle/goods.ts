import type { Op } from "../../../src/modules/all.ts";
import { type Book, type Deed, type Goods, MOST } from "./book.ts";
import { addFree, type Effect, needFree, needOpener, needRoom, type OpOf, spend } from "./money.ts";
import { show } from "./names.ts";
import { needCapacity } from "./programmes.ts";

const PAPERS_MOST = 16;

/** B-3: an offer past its time is none; `lapses` says that it is taken off on the way. */
interface Seen {
  readonly id: string;
  readonly lot: Goods;
  readonly lapses: boolean;
}

function see(deed: Deed, id: string): Seen | undefined {
  const lot = deed.book.lots.get(id);
  deed.need(lot !== undefined, "NOT_FOUND");
  if (lot === undefined) return undefined;
  const lapses = lot.offer !== undefined && deed.now > lot.offer.until;
  return { id, lapses, lot: lapses ? { ...lot, offer: undefined, status: "OPEN" } : lot };
}

function takeOff(deed: Deed, { id, lot, lapses }: Seen): void {
  if (!lapses) return;
  deed.book.stopAlarm("lot.offerExpires", id);
  deed.book.lots.set(id, lot);
  deed.tell("lot.offerLapsed", { lot: id });
}

function seeOwn(deed: Deed, id: string): Seen | undefined {
  const seen = see(deed, id);
  deed.need(seen === undefined || seen.lot.owner === deed.acting, "NOT_YOURS");
  return seen;
}

function seeOpen(deed: Deed, id: string): Seen | undefined {
  const seen = seeOwn(deed, id);
  deed.need(seen === undefined || seen.lot.status === "OPEN", "WRONG_STATUS");
  return seen;
}

/** B-1: with nothing left it is EXHAUSTED. */
function putLot(book: Book, id: string, lot: Goods): void {
  book.lots.set(id, lot.left === 0n ? { ...lot, status: "EXHAUSTED" } : lot);
}

type Papers = Omit<
  Goods,
  | "registered"
  | "left"
  | "reserved"
  | "consumed"
  | "moved"
  | "lost"
  | "registeredAt"
  | "transferred"
  | "offer"
  | "status"
>;

function addLot(deed: Deed, quantity: bigint, papers: Papers): string {
  const id = deed.newId("lot");
  deed.book.lots.set(id, {
    ...papers,
    registered: quantity,
    left: quantity,
    reserved: 0n,
    consumed: 0n,
    moved: 0n,
    lost: 0n,
    registeredAt: deed.now,
    transferred: false,
    offer: undefined,
    status: "OPEN",
  });
  return id;
}

function papersOf(lot: Goods): Omit<Papers, "owner" | "parents"> {
  const { producers, unit, programme, certificates, findings, producedAt, bestBefore, digest } = lot;
  return {
    producers,
    class: lot.class,
    unit,
    programme,
    certificates,
    findings,
    producedAt,
    bestBefore,
    digest,
  };
}

function register(deed: Deed, op: OpOf<"lot.register">): Effect {
  const { acting: owner = "", now } = deed;
  const { unit, producedAt, bestBefore } = op;
  const quantity = BigInt(op.quantity);
  const programme = op.programme === undefined ? undefined : show(op.programme);
  needOpener(deed);
  deed.need(quantity > 0n, "QUANTITY_ZERO");
  deed.need(producedAt <= now, "DEADLINE_OUT_OF_BOUNDS");
  deed.need(bestBefore === undefined || producedAt < bestBefore, "DEADLINE_OUT_OF_BOUNDS");
  const draw = programme === undefined ? undefined : needCapacity(deed, programme, op, quantity);
  return () => {
    draw?.();
    const said = { class: op.class, unit, programme, producedAt, bestBefore, digest: show(op.digest) };
    const papers = { ...said, owner, producers: [owner], parents: [], certificates: [], findings: [] };
    const lot = addLot(deed, quantity, papers);
    deed.tell("lot.registered", { lot, owner, quantity, ...said });
  };
}

function split(deed: Deed, op: OpOf<"lot.split">): Effect {
  const seen = seeOpen(deed, show(op.lot));
  const parts = op.quantities.map(BigInt);
  const sum = parts.reduce((total, it) => total + it, 0n);
  needOpener(deed);
  deed.need(!parts.includes(0n), "QUANTITY_ZERO");
  deed.need(sum <= MOST, "OVERFLOW");
  if (seen === undefined) return undefined;
  const { id, lot } = seen;
  deed.need(sum <= lot.left - lot.reserved, "QUANTITY_EXCEEDED");
  return () => {
    takeOff(deed, seen);
    putLot(deed.book, id, { ...lot, left: lot.left - sum, moved: lot.moved + sum });
    for (const quantity of parts) {
      const part = addLot(deed, quantity, { ...papersOf(lot), owner: lot.owner, parents: [id] });
      deed.tell("lot.split", { lot: id, owner: lot.owner, part, quantity });
    }
  };
}

function union(lists: readonly (readonly string[])[]): readonly string[] {
  return [...new Set(lists.flat())].sort();
}

function earliest(times: readonly bigint[]): bigint | undefined {
  return times.reduce<bigint | undefined>((a, b) => (a === undefined || b < a ? b : a), undefined);
}

function merge(deed: Deed, op: OpOf<"lot.merge">): Effect {
  const { acting: owner = "" } = deed;
  const ids = op.lots.map(show);
  needOpener(deed);
  deed.need(new Set(ids).size === ids.length, "DUPLICATE");
  const seen = ids.map((id) => seeOpen(deed, id)).filter((it) => it !== undefined);
  const lots = seen.map((it) => it.lot);
  const [first, ...others] = lots;
  if (first === undefined || lots.length < ids.length) return undefined;
  const sum = lots.reduce((total, it) => total + it.left, 0n);
  const kind = (it: Goods) => `${it.programme} ${it.unit} ${it.class}`;
  const producers = union([[owner], ...lots.map((it) => it.producers)]);
  const findings = union(lots.map((it) => it.findings));
  const inAll = first.certificates.filter((id) => others.every((it) => it.certificates.includes(id)));
  deed.need(
    others.every((it) => kind(it) === kind(first)),
    "LOTS_MISMATCH",
  );
  deed.need(
    lots.every((it) => it.reserved === 0n),
    "LOT_RESERVED",
  );
  deed.need(producers.length <= PAPERS_MOST && findings.length <= PAPERS_MOST, "LIST_FULL");
  deed.need(sum <= MOST, "OVERFLOW");
  return () => {
    for (const it of seen) takeOff(deed, it);
    for (const { id, lot } of seen) putLot(deed.book, id, { ...lot, left: 0n, moved: lot.moved + lot.left });
    const lot = addLot(deed, sum, {
      ...papersOf(first),
      owner,
      producers,
      findings,
      certificates: union([inAll]),
      parents: ids,
      producedAt: earliest(lots.map((it) => it.producedAt)) ?? 0n,
      bestBefore: earliest(lots.flatMap((it) => (it.bestBefore === undefined ? [] : [it.bestBefore]))),
      digest: show(op.digest),
    });
    deed.tell("lot.merged", { lot, owner, quantity: sum, digest: op.digest });
    for (const it of seen) deed.tell("lot.movedInto", { lot: it.id, into: lot, quantity: it.lot.left });
  };
}

function offer(deed: Deed, op: OpOf<"lot.offer">): Effect {
  const { book, now } = deed;
  const [to, until] = [show(op.to), op.until];
  const price = op.price && { currency: op.price.currency, amount: BigInt(op.price.amount) };
  const seen = seeOpen(deed, show(op.lot));
  deed.need(to !== deed.acting, "SAME_PARTY");
  deed.need(book.participants.has(to), "NOT_FOUND");
  deed.need(!book.closed.has(to), "CLOSED");
  deed.need(price === undefined || price.amount > 0n, "AMOUNT_ZERO");
  deed.need(price === undefined || book.coins.has(price.currency), "NOT_FOUND");
  deed.need(until > now, "DEADLINE_PASSED");
  deed.need(until <= now + deed.parameter("deadlineMax"), "DEADLINE_OUT_OF_BOUNDS");
  if (seen === undefined) return undefined;
  const { id, lot } = seen;
  deed.need(lot.reserved === 0n, "LOT_RESERVED");
  return () => {
    takeOff(deed, seen);
    book.lots.set(id, { ...lot, offer: { to, price, until }, status: "OFFERED" });
    book.setAlarm("lot.offerExpires", until, id);
    deed.tell("lot.offered", { lot: id, owner: lot.owner, to, quantity: lot.left, price, until });
  };
}

function endOffer(deed: Deed, id: string, lot: Goods, changes: Partial<Goods>): void {
  deed.book.stopAlarm("lot.offerExpires", id);
  deed.book.lots.set(id, { ...lot, offer: undefined, status: "OPEN", ...changes });
}

function accept(deed: Deed, op: OpOf<"lot.accept">): Effect {
  const { book, acting: to = "" } = deed;
  const seen = see(deed, show(op.lot));
  needOpener(deed);
  deed.need(seen?.lot.offer !== undefined, "WRONG_STATUS");
  if (seen?.lot.offer === undefined) return undefined;
  const { id, lot } = seen;
  const { offer: terms, owner: from } = seen.lot;
  const { price } = terms;
  deed.need(terms.to === to, "NOT_YOURS");
  const isSame = lot.left === BigInt(op.quantity) && show(op.price) === show(price);
  deed.need(isSame, "TERMS_CHANGED");
  if (price !== undefined) {
    needFree(deed, to, price.currency, price.amount);
    needRoom(deed, from, price.currency, price.amount);
  }
  return () => {
    if (price !== undefined) {
      spend(deed, price.currency, price.amount);
      addFree(book, from, price.currency, price.amount);
      deed.tell("pay.transferred", { ...price, from: to, to: from });
    }
    endOffer(deed, id, lot, { owner: to, transferred: true });
    deed.tell("lot.accepted", { lot: id, from, to, quantity: lot.left, price });
  };
}

function rescind(deed: Deed, op: OpOf<"lot.rescind">): Effect {
  const seen = see(deed, show(op.lot));
  deed.need(seen?.lot.offer !== undefined, "WRONG_STATUS");
  if (seen?.lot.offer === undefined) return undefined;
  const { id, lot } = seen;
  deed.need(lot.owner === deed.acting || seen.lot.offer.to === deed.acting, "NOT_YOURS");
  return () => {
    endOffer(deed, id, lot, {});
    deed.tell("lot.rescinded", { lot: id, by: deed.acting });
  };
}

function lose(deed: Deed, op: OpOf<"lot.lose">): Effect {
  const quantity = BigInt(op.quantity);
  const seen = seeOwn(deed, show(op.lot));
  deed.need(quantity > 0n, "QUANTITY_ZERO");
  if (seen === undefined) return undefined;
  const { id, lot } = seen;
  deed.need(lot.status === "OPEN" || lot.status === "BLOCKED", "WRONG_STATUS");
  deed.need(quantity <= lot.left - lot.reserved, "QUANTITY_EXCEEDED");
  return () => {
    takeOff(deed, seen);
    putLot(deed.book, id, { ...lot, left: lot.left - quantity, lost: lot.lost + quantity });
    deed.tell("lot.lost", { lot: id, owner: lot.owner, quantity });
  };
}

function withdraw(deed: Deed, op: OpOf<"lot.withdraw">): Effect {
  const { book } = deed;
  const seen = seeOpen(deed, show(op.lot));
  if (seen === undefined) return undefined;
  const { id, lot } = seen;
  const isFirst = lot.parents.length === 0 && !lot.transferred && lot.findings.length === 0;
  deed.need(lot.reserved === 0n, "LOT_RESERVED");
  deed.need(isFirst && lot.left === lot.registered, "LOT_ALREADY_USED");
  deed.need(deed.now - lot.registeredAt <= deed.parameter("lotWithdrawal"), "DEADLINE_PASSED");
  return () => {
    takeOff(deed, seen);
    book.lots.set(id, { ...lot, status: "WITHDRAWN" });
    const programme = lot.programme === undefined ? undefined : book.programmes.get(lot.programme);
    if (lot.programme !== undefined && programme !== undefined)
      book.programmes.set(lot.programme, { ...programme, used: programme.used - lot.registered });
    deed.tell("lot.withdrawn", { lot: id, programme: lot.programme, quantity: lot.registered });
  };
}

function block(deed: Deed, op: OpOf<"lot.block" | "lot.unblock">, bodies: Bodies): Effect {
  const { book, acting: by = "" } = deed;
  const seen = see(deed, show(op.lot));
  if (seen === undefined) return undefined;
  const { id, lot } = seen;
  const programme = book.programmes.get(lot.programme ?? "");
  const isCertifier = programme?.certifier === by;
  const isBody = programme !== undefined && bodies.get(programme.standard) === by;
  const isBlock = op.kind === "lot.block";
  deed.need(isCertifier || (isBody && !isBlock), "NOT_YOURS");
  const isFit = isBlock ? lot.status === "OPEN" || lot.status === "OFFERED" : lot.status === "BLOCKED";
  deed.need(isFit, "WRONG_STATUS");
  return () => {
    takeOff(deed, seen);
    if (lot.offer !== undefined) deed.tell("lot.rescinded", { lot: id, by });
    endOffer(deed, id, lot, { status: isBlock ? "BLOCKED" : "OPEN" });
    if (op.kind === "lot.block") deed.tell("lot.blocked", { lot: id, by, reason: op.reason });
    else deed.tell("lot.unblocked", { lot: id, by });
  };
}

/** a lot keeps 16 that passed and 16 that failed; those that were taken back give way. */
function certify(deed: Deed, op: OpOf<"certificate.issue">): Effect {
  const { book } = deed;
  const id = show(op.subject.id);
  const lot = op.subject.kind === "lot" ? book.lots.get(id) : undefined;
  deed.need(op.until === undefined || op.until > deed.now, "DEADLINE_PASSED");
  if (op.subject.kind !== "lot") return () => undefined;
  deed.need(lot !== undefined, "NOT_FOUND");
  if (lot === undefined) return undefined;
  deed.need(lot.status !== "WITHDRAWN", "WRONG_STATUS");
  const list = op.verdict === "PASS" ? lot.certificates : lot.findings;
  const kept = list.length < PAPERS_MOST ? list : list.filter((it) => !book.revoked.has(it));
  deed.need(kept.length < PAPERS_MOST, "LIST_FULL");
  return () => {
    const papers = [...kept, deed.newId("cert")];
    book.lots.set(id, {
      ...lot,
      ...(op.verdict === "PASS" ? { certificates: papers } : { findings: papers }),
    });
  };
}

/** By standard: who decides about it. */
export type Bodies = ReadonlyMap<string, string>;

/** What an operation on lots asks and does. */
export function goodsEffect(deed: Deed, op: Op, bodies: Bodies): Effect | "other" {
  switch (op.kind) {
    case "lot.register":
      return register(deed, op);
    case "lot.split":
      return split(deed, op);
    case "lot.merge":
      return merge(deed, op);
    case "lot.offer":
      return offer(deed, op);
    case "lot.accept":
      return accept(deed, op);
    case "lot.rescind":
      return rescind(deed, op);
    case "lot.lose":
      return lose(deed, op);
    case "lot.withdraw":
      return withdraw(deed, op);
    case "lot.block":
    case "lot.unblock":
      return block(deed, op, bodies);
    case "certificate.issue":
      return certify(deed, op);
    case "certificate.revoke":
      return () => void deed.book.revoked.add(show(op.certificate));
    default:
      return "other";
  }
}

/** An offer's time is over. */
export function ringOffer(deed: Deed, id: string): void {
  const lot = deed.book.lots.get(id);
  deed.need(lot?.offer !== undefined, "NOT_FOUND");
  if (lot === undefined) return;
  endOffer(deed, id, lot, {});
  deed.tell("lot.offerLapsed", { lot: id });
}
