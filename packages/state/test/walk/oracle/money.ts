import type { Op } from "../../../src/modules/all.ts";
import { type Book, type Coin, type Deed, type HeldMoney, MOST } from "./book.ts";
import { show } from "./names.ts";

/** What an operation does if all its guards hold; nothing where what it is about isn't there. */
export type Effect = (() => void) | undefined;
export type OpOf<Kind extends Op["kind"]> = Extract<Op, { kind: Kind }>;

/** L-22: free of an account changes. */
export function addFree(book: Book, account: string, currency: string, amount: bigint): void {
  const purse = book.purse(account, currency);
  book.putPurse(account, currency, { ...purse, free: purse.free + amount });
}

export function addHeld(book: Book, account: string, currency: string, amount: bigint): void {
  const purse = book.purse(account, currency);
  book.putPurse(account, currency, { ...purse, held: purse.held + amount });
}

/** L-22: what every debit of free money asks. */
export function needFree(deed: Deed, account: string | undefined, currency: string, amount: bigint): void {
  const coin = deed.book.coins.get(currency);
  deed.need(amount > 0n, "AMOUNT_ZERO");
  deed.need(coin !== undefined, "NOT_FOUND");
  deed.need(coin?.paused !== true, "CURRENCY_PAUSED");
  if (account === undefined) return;
  const { free, frozen } = deed.book.purse(account, currency);
  deed.need(frozen === undefined, "FROZEN");
  deed.need(free >= amount, "INSUFFICIENT_FUNDS");
  // L-8: of one's own money, by another's key.
  if (deed.scope === undefined || deed.acting !== account) return;
  deed.need((deed.book.limits.get(deed.scope)?.get(currency) ?? -1n) >= amount, "SPENDING_LIMIT");
}

/** L-8: free money of the one who acts goes. */
export function spend(deed: Deed, currency: string, amount: bigint): void {
  const { acting, scope, book } = deed;
  if (acting === undefined) return;
  addFree(book, acting, currency, -amount);
  const limits = scope === undefined ? undefined : book.limits.get(scope);
  if (scope === undefined || limits === undefined) return;
  book.limits.set(scope, new Map(limits).set(currency, (limits.get(currency) ?? 0n) - amount));
}

/** What every credit asks: somebody that is there still, and room in the account. */
export function needRoom(deed: Deed, account: string, currency: string, amount: bigint): void {
  deed.need(deed.book.participants.has(account), "NOT_FOUND");
  deed.need(!deed.book.closed.has(account), "CLOSED");
  deed.need(deed.book.purse(account, currency).free + amount <= MOST, "OVERFLOW");
}

function addSupply(book: Book, currency: string, coin: Coin, amount: bigint): void {
  book.coins.set(currency, { ...coin, supply: coin.supply + amount });
}

/** Whoever keeps something open is there: it may have closed by an operation just before. */
export function needOpener(deed: Deed): void {
  deed.need(deed.acting === undefined || !deed.book.closed.has(deed.acting), "CLOSED");
}

function transfer(deed: Deed, op: OpOf<"pay.transfer">): Effect {
  const { book, acting: from = "" } = deed;
  const { currency } = op;
  const [to, amount] = [show(op.to), BigInt(op.amount)];
  deed.need(from !== to, "SAME_PARTY");
  needFree(deed, from, currency, amount);
  needRoom(deed, to, currency, amount);
  return () => {
    spend(deed, currency, amount);
    addFree(book, to, currency, amount);
    deed.tell("pay.transferred", { currency, amount, from, to });
  };
}

export function take(deed: Deed, held: HeldMoney): string {
  const { book } = deed;
  const id = deed.newId("hold");
  spend(deed, held.currency, held.left);
  addHeld(book, held.payer, held.currency, held.left);
  book.holds.set(id, held);
  return id;
}

export function needHeldRoom(deed: Deed, account: string, currency: string, amount: bigint): void {
  deed.need(deed.book.purse(account, currency).held + amount <= MOST, "OVERFLOW");
}

function hold(deed: Deed, op: OpOf<"pay.hold">): Effect {
  const { book, now, acting: payer = "" } = deed;
  const { currency } = op;
  const [releaser, payee, amount, until] = [show(op.releaser), show(op.payee), BigInt(op.amount), op.until];
  needOpener(deed);
  deed.need(payer !== payee, "SAME_PARTY");
  deed.need(book.participants.has(releaser) && book.participants.has(payee), "NOT_FOUND");
  deed.need(!book.closed.has(payee), "CLOSED");
  deed.need(until > now, "DEADLINE_PASSED");
  deed.need(until <= now + deed.parameter("holdMax"), "DEADLINE_OUT_OF_BOUNDS");
  needFree(deed, payer, currency, amount);
  needHeldRoom(deed, payer, currency, amount);
  return () => {
    const owner = { kind: "parties", releaser, payee } as const;
    const id = take(deed, { payer, currency, left: amount, owner, until });
    book.setAlarm("pay.holdExpires", until, id);
    deed.tell("pay.held", { currency, amount, hold: id, payer, payee, until });
  };
}

/** A hold between parties: whatever else is there moves by its own rules. */
function needHold(
  deed: Deed,
  id: string,
): (HeldMoney & { owner: { kind: "parties" }; until: bigint }) | undefined {
  const held = deed.book.holds.get(id);
  deed.need(held !== undefined, "NOT_FOUND");
  if (held === undefined) return undefined;
  deed.need(held.owner.kind === "parties", "HOLD_OWNED");
  const { owner, until } = held;
  return owner.kind === "parties" && until !== undefined ? { ...held, owner, until } : undefined;
}

/** Out of a hold; with its last unit it is gone. */
export function draw(book: Book, id: string, held: HeldMoney, amount: bigint): void {
  addHeld(book, held.payer, held.currency, -amount);
  if (held.left > amount) {
    book.holds.set(id, { ...held, left: held.left - amount });
    return;
  }
  book.holds.delete(id);
  book.stopAlarm("pay.holdExpires", id);
  book.stopAlarm("pay.redemptionExpires", id);
}

/** Into a hold that is there, or a new one; gives which. */
export function moveHeld(
  deed: Deed,
  from: string,
  amount: bigint,
  into: string | Pick<HeldMoney, "payer" | "owner">,
): string {
  const { book } = deed;
  const held = book.holds.get(from);
  const id = typeof into === "string" ? into : deed.newId("hold");
  if (held === undefined) return id;
  draw(book, from, held, amount);
  const { currency } = held;
  const fresh = typeof into === "string" ? undefined : { ...into, currency, left: 0n, until: undefined };
  const to = fresh ?? book.holds.get(id);
  if (to === undefined) return id;
  addHeld(book, to.payer, currency, amount);
  book.holds.set(id, { ...to, left: to.left + amount });
  return id;
}

function post(deed: Deed, op: OpOf<"pay.post">): Effect {
  const [id, amount] = [show(op.hold), BigInt(op.amount)];
  const held = needHold(deed, id);
  if (held === undefined) return undefined;
  const { currency, owner, until } = held;
  const { payee } = owner;
  deed.need(owner.releaser === deed.acting, "NOT_RELEASER");
  deed.need(deed.now <= until, "DEADLINE_PASSED");
  deed.need(amount > 0n, "AMOUNT_ZERO");
  deed.need(amount <= held.left, "INSUFFICIENT_FUNDS");
  needRoom(deed, payee, currency, amount);
  return () => {
    draw(deed.book, id, held, amount);
    addFree(deed.book, payee, currency, amount);
    deed.tell("pay.posted", { currency, amount, hold: id, payee });
  };
}

export function giveBack(deed: Deed, id: string, held: HeldMoney): void {
  const { currency, payer, left: amount } = held;
  draw(deed.book, id, held, amount);
  addFree(deed.book, payer, currency, amount);
}

function voidHold(deed: Deed, op: OpOf<"pay.void">): Effect {
  const id = show(op.hold);
  const held = needHold(deed, id);
  if (held === undefined) return undefined;
  const { owner, payer, until, currency, left: amount } = held;
  deed.need([owner.releaser, owner.payee, payer].includes(deed.acting ?? ""), "NOT_RELEASER");
  // What it is beside the payer gives it nothing before the time.
  deed.need(payer !== deed.acting || deed.now > until, "HOLD_NOT_DUE");
  return () => {
    giveBack(deed, id, held);
    deed.tell("pay.released", { currency, amount, hold: id, payer });
  };
}

function redeem(deed: Deed, op: OpOf<"pay.redeem">): Effect {
  const { acting: payer = "", book } = deed;
  const { currency } = op;
  const [amount, until] = [BigInt(op.amount), deed.now + deed.parameter("redemptionTerm")];
  needOpener(deed);
  needFree(deed, payer, currency, amount);
  needHeldRoom(deed, payer, currency, amount);
  const coin = book.coins.get(currency);
  if (coin === undefined) return undefined;
  return () => {
    const owner = { kind: "redemption", issuer: coin.issuer, payout: show(op.payout) } as const;
    const id = take(deed, { payer, currency, left: amount, owner, until });
    book.setAlarm("pay.redemptionExpires", until, id);
    deed.tell("pay.redeeming", { currency, amount, hold: id, holder: payer, until });
  };
}

function honour(deed: Deed, op: OpOf<"currency.honour">): Effect {
  const { book } = deed;
  const id = show(op.hold);
  const held = book.holds.get(id);
  deed.need(held !== undefined, "NOT_FOUND");
  if (held === undefined) return undefined;
  const { owner, until, currency, left: amount, payer } = held;
  deed.need(owner.kind === "redemption", "HOLD_OWNED");
  const coin = book.coins.get(currency);
  if (owner.kind !== "redemption" || coin === undefined || until === undefined) return undefined;
  deed.need(owner.issuer === deed.acting, "NOT_YOURS");
  deed.need(deed.now <= until, "DEADLINE_PASSED");
  return () => {
    draw(book, id, held, amount);
    addSupply(book, currency, coin, -amount);
    deed.tell("currency.honoured", { currency, amount, hold: id, holder: payer });
  };
}

function needCoin(deed: Deed, currency: string): Coin | undefined {
  const coin = deed.book.coins.get(currency);
  deed.need(coin !== undefined, "NOT_FOUND");
  return coin;
}

function attest(deed: Deed, op: OpOf<"currency.attest">): Effect {
  const { currency, until } = op;
  const coin = needCoin(deed, currency);
  if (coin === undefined) return undefined;
  deed.need(coin.attestor === deed.acting, "NOT_YOURS");
  deed.need(until > deed.now, "DEADLINE_PASSED");
  deed.need(until <= deed.now + deed.parameter("attestationMax"), "DEADLINE_OUT_OF_BOUNDS");
  return () => {
    const amount = BigInt(op.amount);
    deed.book.coins.set(currency, { ...coin, attested: amount, attestedUntil: until });
    deed.tell("currency.attested", { currency, amount, until, digest: op.digest });
  };
}

function mint(deed: Deed, op: OpOf<"currency.mint">): Effect {
  const { currency } = op;
  const [to, amount] = [show(op.to), BigInt(op.amount)];
  const coin = needCoin(deed, currency);
  if (coin === undefined) return undefined;
  deed.need(coin.issuer === deed.acting, "NOT_YOURS");
  deed.need(amount > 0n, "AMOUNT_ZERO");
  deed.need(!coin.paused, "CURRENCY_PAUSED");
  deed.need(deed.now <= coin.attestedUntil, "ATTESTATION_EXPIRED");
  deed.need(coin.supply + amount <= MOST, "OVERFLOW");
  deed.need(coin.supply + amount <= coin.attested, "RESERVES_EXCEEDED");
  needRoom(deed, to, currency, amount);
  return () => {
    addSupply(deed.book, currency, coin, amount);
    addFree(deed.book, to, currency, amount);
    deed.tell("currency.minted", { currency, amount, to });
  };
}

function burn(deed: Deed, op: OpOf<"currency.burn">): Effect {
  const { currency } = op;
  const [by = "", amount] = [deed.acting, BigInt(op.amount)];
  needFree(deed, by, currency, amount);
  const coin = needCoin(deed, currency);
  if (coin === undefined) return undefined;
  deed.need(coin.issuer === by, "NOT_YOURS");
  return () => {
    addFree(deed.book, by, currency, -amount);
    addSupply(deed.book, currency, coin, -amount);
    deed.tell("currency.burned", { currency, amount });
  };
}

function freeze(deed: Deed, op: OpOf<"pay.freeze" | "pay.unfreeze">): Effect {
  const { book } = deed;
  const { currency } = op;
  const account = show(op.account);
  const coin = needCoin(deed, currency);
  deed.need(coin === undefined || coin.issuer === deed.acting, "NOT_YOURS");
  deed.need(book.participants.has(account), "NOT_FOUND");
  deed.need(!book.closed.has(account), "CLOSED");
  const purse = book.purse(account, currency);
  if (op.kind === "pay.freeze") deed.need(purse.frozen === undefined, "FROZEN");
  else deed.need(purse.frozen !== undefined, "NOT_FROZEN");
  return () => {
    const order = op.kind === "pay.freeze" ? show(op.order) : undefined;
    book.putPurse(account, currency, { ...purse, frozen: order });
    deed.tell(order === undefined ? "pay.unfrozen" : "pay.frozen", { currency, account, order });
  };
}

/** What an operation of payments asks and does; nothing where it is of another machine. */
export function moneyEffect(deed: Deed, op: Op): Effect | "other" {
  switch (op.kind) {
    case "pay.transfer":
      return transfer(deed, op);
    case "pay.hold":
      return hold(deed, op);
    case "pay.post":
      return post(deed, op);
    case "pay.void":
      return voidHold(deed, op);
    case "pay.redeem":
      return redeem(deed, op);
    case "pay.freeze":
    case "pay.unfreeze":
      return freeze(deed, op);
    case "currency.attest":
      return attest(deed, op);
    case "currency.mint":
      return mint(deed, op);
    case "currency.burn":
      return burn(deed, op);
    case "currency.honour":
      return honour(deed, op);
    default:
      return "other";
  }
}

/** A hold's or a redemption's time is over. */
export function ringHold(deed: Deed, kind: "pay.holdExpires" | "pay.redemptionExpires", id: string): void {
  const held = deed.book.holds.get(id);
  deed.need(held !== undefined, "NOT_FOUND");
  if (held === undefined) return;
  const { currency, payer, left: amount } = held;
  giveBack(deed, id, held);
  const whose = kind === "pay.holdExpires" ? { payer } : { holder: payer };
  const told = kind === "pay.holdExpires" ? "pay.released" : "currency.issuerDefaulted";
  deed.tell(told, { currency, amount, hold: id, ...whose });
}
