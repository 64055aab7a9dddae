/** D-4, D-6 to D-8 once more: who earns by a design, and where the money of a contest is. */
import type { Op } from "../../../src/modules/all.ts";
import type { Book, Deed, Work } from "./book.ts";
import {
  addFree,
  draw,
  type Effect,
  giveBack,
  needFree,
  needHeldRoom,
  needOpener,
  needRoom,
  type OpOf,
  spend,
  take,
} from "./money.ts";
import { show } from "./names.ts";
import { payoutsOf, sharedOut } from "./payouts.ts";

const DOUBLINGS_MOST = 16;

/** The table of a version that isn't in the book yet, or has another price there. */
function tableOf(
  book: Book,
  id: string,
  { parents, price }: Pick<Work, "parents" | "price">,
): Work["table"] | undefined {
  return payoutsOf((name) => (name === id ? parents : (book.works.get(name)?.parents ?? [])), id, price);
}

function addWork(deed: Deed, op: OpOf<"design.register" | "design.revise">): Effect {
  const { book, acting: owner = "" } = deed;
  const parents = op.parents.map(({ version, bps }) => ({ name: show(version), bps: BigInt(bps) }));
  const known = parents.flatMap(({ name, bps }) => {
    const work = book.works.get(name);
    return work === undefined ? [] : [{ name, bps, work }];
  });
  // What isn't there, or gets more than there is, is refused for that.
  if (known.length < parents.length || known.reduce((sum, it) => sum + it.bps, 0n) > 10_000n)
    return undefined;
  const forebears = known.map(({ name, bps, work }) => ({ name, bps, least: work.least }));
  const asked = forebears.reduce((sum, it) => sum + it.least, 0n);
  const [floor, price] = [BigInt(op.remixFloor), BigInt(op.price)];
  const table = tableOf(book, "", { parents: forebears, price });
  deed.need(table !== undefined && known.every((it) => it.bps >= it.work.remixBps), "PARENT_TERMS_UNMET");
  return () => {
    const design = op.kind === "design.revise" ? show(op.design) : deed.newId("dsgn");
    const id = deed.newId("vers");
    touch(deed, design);
    if (op.kind === "design.register") book.designers.set(design, owner);
    const authors = op.authors.map((it) => ({ payee: show(it.payee), bps: BigInt(it.bps) }));
    const rows = [...(table ?? [])].map(([name, amount]) => [name === "" ? id : name, amount] as const);
    book.works.set(id, {
      ...{ design, currency: op.currency, price, parents: forebears, remixBps: BigInt(op.remixBps) },
      least: asked > floor ? asked : floor,
      authors: inOrder(authors),
      table: new Map(rows),
      materials: op.materials.map((it) => ({ ...it, min: BigInt(it.min), max: BigInt(it.max) })),
    });
  };
}

function inOrder(authors: Work["authors"]): Work["authors"] {
  return [...authors].sort((a, b) => (a.payee < b.payee ? -1 : 1));
}

function reprice(deed: Deed, op: OpOf<"design.reprice">): Effect {
  const [id, price] = [show(op.version), BigInt(op.price)];
  const work = deed.book.works.get(id);
  if (work === undefined) return undefined;
  const table = tableOf(deed.book, id, { parents: work.parents, price });
  deed.need(table !== undefined, "PARENT_TERMS_UNMET");
  return () => {
    touch(deed, work.design);
    deed.book.works.set(id, { ...work, price, table: table ?? new Map() });
  };
}

function assign(deed: Deed, op: OpOf<"design.assign">): Effect {
  const { book, acting: from = "" } = deed;
  const [id, to] = [show(op.version), show(op.to)];
  const work = book.works.get(id);
  const share = work?.authors.find((it) => it.payee === from);
  deed.need(share !== undefined, "NOT_YOURS");
  deed.need(from !== to, "SAME_PARTY");
  if (work === undefined || share === undefined) return undefined;
  return () => {
    const had = work.authors.find((it) => it.payee === to)?.bps ?? 0n;
    const others = work.authors.filter((it) => it.payee !== from && it.payee !== to);
    book.works.set(id, { ...work, authors: inOrder([...others, { payee: to, bps: had + share.bps }]) });
  };
}

function endOffer(book: Book, design: string): void {
  book.designOffers.delete(design);
  book.stopAlarm("design.offerExpires", design);
}

/** L-11: whatever an owner does takes off an offer that is over, where its timer still waits. */
function touch({ book, now }: Deed, design: string): void {
  const found = book.designOffers.get(design);
  if (found !== undefined && now > found.until) endOffer(book, design);
}

type Upkeep = OpOf<"design.addRepresentation" | "design.approveRemix" | "design.retire">;

function upkeep(deed: Deed, op: Upkeep): Effect {
  return () => touch(deed, deed.book.works.get(show(op.version))?.design ?? "");
}

function offer(deed: Deed, op: OpOf<"design.offer">): Effect {
  const { book } = deed;
  const design = show(op.design);
  return () => {
    touch(deed, design);
    const price = op.price && { currency: op.price.currency, amount: BigInt(op.price.amount) };
    book.designOffers.set(design, { to: show(op.to), price, until: op.until });
    book.setAlarm("design.offerExpires", op.until, design);
  };
}

/** D-7: up to and with its last nanosecond. */
function offerOf({ book, now }: Deed, design: string) {
  const found = book.designOffers.get(design);
  return found !== undefined && now <= found.until ? found : undefined;
}

function accept(deed: Deed, op: OpOf<"design.accept">): Effect {
  const { book, acting: to = "" } = deed;
  const design = show(op.design);
  const [terms, from = ""] = [offerOf(deed, design), book.designers.get(design)];
  needOpener(deed);
  deed.need(terms !== undefined, "WRONG_STATUS");
  if (terms === undefined) return undefined;
  deed.need(terms.to === to, "NOT_YOURS");
  const { price } = terms;
  deed.need(show(op.price) === show(price), "TERMS_CHANGED");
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
    endOffer(book, design);
    book.designers.set(design, to);
  };
}

function rescind(deed: Deed, op: OpOf<"design.rescind">): Effect {
  const { book, acting = "" } = deed;
  const design = show(op.design);
  const terms = offerOf(deed, design);
  deed.need(terms !== undefined, "WRONG_STATUS");
  deed.need(terms === undefined || [terms.to, book.designers.get(design)].includes(acting), "NOT_YOURS");
  return () => endOffer(book, design);
}

function contest(deed: Deed, op: OpOf<"design.contest">): Effect {
  const { book, acting: contester = "" } = deed;
  const [id, amount] = [show(op.version), BigInt(op.bond)];
  const work = book.works.get(id);
  if (work === undefined) return undefined;
  const { currency } = work;
  const doublings = Math.min(book.dismissals.get(id) ?? 0, DOUBLINGS_MOST);
  deed.need(amount >= deed.parameter("contestBond") * 2n ** BigInt(doublings), "BOND_TOO_LOW");
  needOpener(deed);
  needFree(deed, contester, currency, amount);
  needHeldRoom(deed, contester, currency, amount);
  return () => {
    const held = { payer: contester, currency, left: amount, until: undefined };
    const bond = take(deed, { ...held, owner: { kind: "object", id } });
    const until = deed.now + deed.parameter("contestTerm");
    book.disputes.set(id, { contester, bond, royalties: undefined, until });
    book.setAlarm("design.contestLapses", until, id);
  };
}

function end(book: Book, id: string): void {
  book.disputes.delete(id);
  book.stopAlarm("design.contestLapses", id);
}

function uphold(deed: Deed, id: string): void {
  const { book } = deed;
  const dispute = book.disputes.get(id);
  const work = book.works.get(id);
  if (dispute === undefined || work === undefined) return;
  for (const hold of [dispute.bond, dispute.royalties]) {
    const held = book.holds.get(hold ?? "");
    if (hold !== undefined && held !== undefined) giveBack(deed, hold, held);
  }
  book.works.set(id, { ...work, authors: [{ payee: dispute.contester, bps: 10_000n }] });
  end(book, id);
}

/** The bond to the fund; what waited to the authors. */
function dismiss({ book }: Deed, id: string): void {
  const dispute = book.disputes.get(id);
  const work = book.works.get(id);
  if (dispute === undefined || work === undefined) return;
  pay(book, dispute.bond, [{ payee: book.fund, bps: 10_000n }]);
  if (dispute.royalties !== undefined) pay(book, dispute.royalties, work.authors);
  book.dismissals.set(id, (book.dismissals.get(id) ?? 0) + 1);
  end(book, id);
}

/** All that is left of a hold, shared out. */
function pay(book: Book, id: string, to: Work["authors"]): void {
  const held = book.holds.get(id);
  if (held === undefined) return;
  const parts = sharedOut(
    held.left,
    to.map((it) => it.bps),
  );
  draw(book, id, held, held.left);
  for (const [i, { payee }] of to.entries()) addFree(book, payee, held.currency, parts[i] ?? 0n);
}

function resolve(deed: Deed, op: OpOf<"design.resolve">): Effect {
  const id = show(op.version);
  deed.need(deed.book.disputes.has(id), "NOT_FOUND");
  return () => (op.upheld ? uphold(deed, id) : dismiss(deed, id));
}

/** What an operation on designs asks of money and prices, and does to them. */
export function designEffect(deed: Deed, op: Op): Effect | "other" {
  switch (op.kind) {
    case "design.register":
    case "design.revise":
      return addWork(deed, op);
    case "design.reprice":
      return reprice(deed, op);
    case "design.addRepresentation":
    case "design.approveRemix":
    case "design.retire":
      return upkeep(deed, op);
    case "design.assign":
      return assign(deed, op);
    case "design.offer":
      return offer(deed, op);
    case "design.accept":
      return accept(deed, op);
    case "design.rescind":
      return rescind(deed, op);
    case "design.contest":
      return contest(deed, op);
    case "design.resolve":
      return resolve(deed, op);
    default:
      return "other";
  }
}

/** An offer's time is over. */
export function ringDesignOffer(deed: Deed, design: string): void {
  deed.need(deed.book.designOffers.has(design), "NOT_FOUND");
  endOffer(deed.book, design);
}

/** The arbiter let the time pass. */
export function ringContest(deed: Deed, id: string): void {
  deed.need(deed.book.disputes.has(id), "NOT_FOUND");
  dismiss(deed, id);
}
