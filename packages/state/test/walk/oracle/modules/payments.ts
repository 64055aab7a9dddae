import type { Op } from "../../../../src/modules/all.ts";
import { show } from "../encoding.ts";
import { type Model, type ModelCurrency, type ModelHold, type OracleContext, SAFE_MAX } from "../model.ts";

/** The state change to apply if all checks pass. Undefined if the target entity does not exist. */
export type Effect = (() => void) | undefined;
export type OpOf<Kind extends Op["kind"]> = Extract<Op, { kind: Kind }>;

/** L-22: adjusts an account's free balance. */
export function addFree(model: Model, account: string, currency: string, amount: bigint): void {
  const balance = model.balance(account, currency);
  model.putBalance(account, currency, { ...balance, free: balance.free + amount });
}

export function addHeld(model: Model, account: string, currency: string, amount: bigint): void {
  const balance = model.balance(account, currency);
  model.putBalance(account, currency, { ...balance, held: balance.held + amount });
}

/** L-22: the checks for every debit. */
export function checkDebit(
  ctx: OracleContext,
  account: string | undefined,
  currency: string,
  amount: bigint,
): void {
  const currencyRecord = ctx.model.currencies.get(currency);
  ctx.check(amount > 0n, "AMOUNT_ZERO");
  ctx.check(currencyRecord !== undefined, "NOT_FOUND");
  ctx.check(currencyRecord?.paused !== true, "CURRENCY_PAUSED");
  if (account === undefined) return;
  const { free, frozen } = ctx.model.balance(account, currency);
  ctx.check(frozen === undefined, "FROZEN");
  ctx.check(free >= amount, "INSUFFICIENT_FUNDS");
  // L-8: spending limits apply when a session or delegate spends the acting participant's money.
  if (ctx.scope === undefined || ctx.acting !== account) return;
  ctx.check((ctx.model.limits.get(ctx.scope)?.get(currency) ?? -1n) >= amount, "SPENDING_LIMIT");
}

/** L-8: debits the acting participant and reduces the spending limit in use. */
export function spend(ctx: OracleContext, currency: string, amount: bigint): void {
  const { acting, scope, model } = ctx;
  if (acting === undefined) return;
  addFree(model, acting, currency, -amount);
  const limits = scope === undefined ? undefined : model.limits.get(scope);
  if (scope === undefined || limits === undefined) return;
  model.limits.set(scope, new Map(limits).set(currency, (limits.get(currency) ?? 0n) - amount));
}

/** The checks for every credit: the account exists, is not closed and does not overflow. */
export function checkCredit(ctx: OracleContext, account: string, currency: string, amount: bigint): void {
  ctx.check(ctx.model.participants.has(account), "NOT_FOUND");
  ctx.check(!ctx.model.closed.has(account), "CLOSED");
  ctx.check(ctx.model.balance(account, currency).free + amount <= SAFE_MAX, "OVERFLOW");
}

function addSupply(model: Model, currency: string, currencyRecord: ModelCurrency, amount: bigint): void {
  model.currencies.set(currency, { ...currencyRecord, supply: currencyRecord.supply + amount });
}

/** A participant that closed earlier in the same transaction cannot open anything. */
export function checkNotClosed(ctx: OracleContext): void {
  ctx.check(ctx.acting === undefined || !ctx.model.closed.has(ctx.acting), "CLOSED");
}

function transfer(ctx: OracleContext, op: OpOf<"pay.transfer">): Effect {
  const { model, acting: from = "" } = ctx;
  const { currency } = op;
  const [to, amount] = [show(op.to), BigInt(op.amount)];
  ctx.check(from !== to, "SAME_PARTY");
  checkDebit(ctx, from, currency, amount);
  checkCredit(ctx, to, currency, amount);
  return () => {
    spend(ctx, currency, amount);
    addFree(model, to, currency, amount);
    ctx.emit("pay.transferred", { currency, amount, from, to });
  };
}

export function createHold(ctx: OracleContext, holdRecord: ModelHold): string {
  const { model } = ctx;
  const id = ctx.newId("hold");
  spend(ctx, holdRecord.currency, holdRecord.left);
  addHeld(model, holdRecord.payer, holdRecord.currency, holdRecord.left);
  model.holds.set(id, holdRecord);
  return id;
}

export function checkHoldOverflow(
  ctx: OracleContext,
  account: string,
  currency: string,
  amount: bigint,
): void {
  ctx.check(ctx.model.balance(account, currency).held + amount <= SAFE_MAX, "OVERFLOW");
}

function hold(ctx: OracleContext, op: OpOf<"pay.hold">): Effect {
  const { model, now, acting: payer = "" } = ctx;
  const { currency } = op;
  const [releaser, payee, amount, until] = [show(op.releaser), show(op.payee), BigInt(op.amount), op.until];
  checkNotClosed(ctx);
  ctx.check(payer !== payee, "SAME_PARTY");
  ctx.check(model.participants.has(releaser) && model.participants.has(payee), "NOT_FOUND");
  ctx.check(!model.closed.has(payee), "CLOSED");
  ctx.check(until > now, "DEADLINE_PASSED");
  ctx.check(until <= now + ctx.parameter("holdMax"), "DEADLINE_OUT_OF_BOUNDS");
  checkDebit(ctx, payer, currency, amount);
  checkHoldOverflow(ctx, payer, currency, amount);
  return () => {
    const owner = { kind: "parties", releaser, payee } as const;
    const id = createHold(ctx, { payer, currency, left: amount, owner, until });
    model.setTimer("pay.holdExpires", until, id);
    ctx.emit("pay.held", { currency, amount, hold: id, payer, payee, until });
  };
}

/** Only two-party holds can be posted or voided. */
function requirePartyHold(
  ctx: OracleContext,
  id: string,
): (ModelHold & { owner: { kind: "parties" }; until: bigint }) | undefined {
  const holdRecord = ctx.model.holds.get(id);
  ctx.check(holdRecord !== undefined, "NOT_FOUND");
  if (holdRecord === undefined) return undefined;
  ctx.check(holdRecord.owner.kind === "parties", "HOLD_OWNED");
  const { owner, until } = holdRecord;
  return owner.kind === "parties" && until !== undefined ? { ...holdRecord, owner, until } : undefined;
}

/** Takes an amount out of a hold, and deletes the hold once it is empty. */
export function deductFromHold(model: Model, id: string, holdRecord: ModelHold, amount: bigint): void {
  addHeld(model, holdRecord.payer, holdRecord.currency, -amount);
  if (holdRecord.left > amount) {
    model.holds.set(id, { ...holdRecord, left: holdRecord.left - amount });
    return;
  }
  model.holds.delete(id);
  model.cancelTimer("pay.holdExpires", id);
  model.cancelTimer("pay.redemptionExpires", id);
}

/** Moves held money into an existing or new hold, and returns that hold's id. */
export function moveHeld(
  ctx: OracleContext,
  from: string,
  amount: bigint,
  into: string | Pick<ModelHold, "payer" | "owner">,
): string {
  const { model } = ctx;
  const holdRecord = model.holds.get(from);
  const id = typeof into === "string" ? into : ctx.newId("hold");
  if (holdRecord === undefined) return id;
  deductFromHold(model, from, holdRecord, amount);
  const { currency } = holdRecord;
  const fresh = typeof into === "string" ? undefined : { ...into, currency, left: 0n, until: undefined };
  const to = fresh ?? model.holds.get(id);
  if (to === undefined) return id;
  addHeld(model, to.payer, currency, amount);
  model.holds.set(id, { ...to, left: to.left + amount });
  return id;
}

function post(ctx: OracleContext, op: OpOf<"pay.post">): Effect {
  const [id, amount] = [show(op.hold), BigInt(op.amount)];
  const holdRecord = requirePartyHold(ctx, id);
  if (holdRecord === undefined) return undefined;
  const { currency, owner, until } = holdRecord;
  const { payee } = owner;
  ctx.check(owner.releaser === ctx.acting, "NOT_RELEASER");
  ctx.check(ctx.now <= until, "DEADLINE_PASSED");
  ctx.check(amount > 0n, "AMOUNT_ZERO");
  ctx.check(amount <= holdRecord.left, "INSUFFICIENT_FUNDS");
  checkCredit(ctx, payee, currency, amount);
  return () => {
    deductFromHold(ctx.model, id, holdRecord, amount);
    addFree(ctx.model, payee, currency, amount);
    ctx.emit("pay.posted", { currency, amount, hold: id, payer: holdRecord.payer, payee });
  };
}

export function refundHold(ctx: OracleContext, id: string, holdRecord: ModelHold): void {
  const { currency, payer, left: amount } = holdRecord;
  deductFromHold(ctx.model, id, holdRecord, amount);
  addFree(ctx.model, payer, currency, amount);
}

function voidHold(ctx: OracleContext, op: OpOf<"pay.void">): Effect {
  const id = show(op.hold);
  const holdRecord = requirePartyHold(ctx, id);
  if (holdRecord === undefined) return undefined;
  const { owner, payer, until, currency, left: amount } = holdRecord;
  ctx.check([owner.releaser, owner.payee, payer].includes(ctx.acting ?? ""), "NOT_RELEASER");
  // The payer must wait for the deadline, even if it is also the releaser.
  ctx.check(payer !== ctx.acting || ctx.now > until, "HOLD_NOT_DUE");
  return () => {
    refundHold(ctx, id, holdRecord);
    ctx.emit("pay.released", { currency, amount, hold: id, payer });
  };
}

function redeem(ctx: OracleContext, op: OpOf<"pay.redeem">): Effect {
  const { acting: payer = "", model } = ctx;
  const { currency } = op;
  const [amount, until] = [BigInt(op.amount), ctx.now + ctx.parameter("redemptionTerm")];
  checkNotClosed(ctx);
  checkDebit(ctx, payer, currency, amount);
  checkHoldOverflow(ctx, payer, currency, amount);
  const currencyRecord = model.currencies.get(currency);
  if (currencyRecord === undefined) return undefined;
  ctx.check(currencyRecord.bridged !== true, "BRIDGED_CURRENCY");
  ctx.check(amount >= currencyRecord.minWithdrawal, "WITHDRAWAL_TOO_SMALL");
  const open = [...model.holds.values()].filter(
    (it) => it.owner.kind === "redemption" && it.payer === payer && it.currency === currency,
  );
  ctx.check(open.length < 10, "TOO_MANY_WITHDRAWALS");
  return () => {
    const owner = { kind: "redemption", issuer: currencyRecord.issuer, payout: show(op.payout) } as const;
    const id = createHold(ctx, { payer, currency, left: amount, owner, until });
    model.setTimer("pay.redemptionExpires", until, id);
    ctx.emit("pay.redeeming", { currency, amount, hold: id, holder: payer, until });
  };
}

function requireRedemption(ctx: OracleContext, id: string) {
  const holdRecord = ctx.model.holds.get(id);
  ctx.check(holdRecord !== undefined, "NOT_FOUND");
  if (holdRecord === undefined) return undefined;
  const { owner, currency, left: amount, payer: holder } = holdRecord;
  ctx.check(owner.kind === "redemption", "HOLD_OWNED");
  if (owner.kind !== "redemption") return undefined;
  return { holdRecord, owner, fields: { currency, amount, hold: id, holder } };
}

function lock(ctx: OracleContext, op: OpOf<"currency.lock">): Effect {
  const id = show(op.hold);
  const found = requireRedemption(ctx, id);
  if (found === undefined) return undefined;
  const { holdRecord, owner, fields } = found;
  ctx.check(owner.issuer === ctx.acting, "NOT_YOURS");
  ctx.check(owner.lock === undefined, "REDEMPTION_LOCKED");
  ctx.check(ctx.now <= (holdRecord.until ?? ctx.now), "DEADLINE_PASSED");
  ctx.check(
    op.atBank === true || ctx.model.balance(fields.holder, fields.currency).frozen === undefined,
    "FROZEN",
  );
  return () => {
    const locked = { ...owner, lock: { id: show(op.lock), at: ctx.now } };
    ctx.model.holds.set(id, { ...holdRecord, owner: locked, until: undefined });
    ctx.model.cancelTimer("pay.redemptionExpires", id);
    ctx.emit("currency.locked", fields);
  };
}

function honour(ctx: OracleContext, op: OpOf<"currency.honour">): Effect {
  const { model } = ctx;
  const found = requireRedemption(ctx, show(op.hold));
  const currencyRecord = found && model.currencies.get(found.fields.currency);
  if (found === undefined || currencyRecord === undefined) return undefined;
  const { holdRecord, owner, fields } = found;
  ctx.check(owner.issuer === ctx.acting, "NOT_YOURS");
  ctx.check(owner.lock !== undefined, "REDEMPTION_NOT_LOCKED");
  return () => {
    deductFromHold(model, fields.hold, holdRecord, fields.amount);
    addSupply(model, fields.currency, currencyRecord, -fields.amount);
    ctx.emit("currency.honoured", fields);
  };
}

/** Without `op`, a proposal releases the lock. */
export function refundRedemption(ctx: OracleContext, id: string, op?: OpOf<"currency.refund">): Effect {
  const found = requireRedemption(ctx, id);
  if (found === undefined) return undefined;
  const { holdRecord, owner, fields } = found;
  ctx.check(op === undefined || owner.issuer === ctx.acting, "NOT_YOURS");
  if (owner.lock === undefined) ctx.check(op !== undefined && op.lock === undefined, "REDEMPTION_NOT_LOCKED");
  else if (op === undefined)
    ctx.check(ctx.now > owner.lock.at + ctx.parameter("redemptionTerm"), "LOCK_TOO_RECENT");
  else ctx.check(op.lock !== undefined && show(op.lock) === owner.lock.id, "REDEMPTION_LOCKED");
  return () => {
    refundHold(ctx, id, holdRecord);
    ctx.emit("currency.refunded", fields);
  };
}

function requireCurrency(ctx: OracleContext, currency: string): ModelCurrency | undefined {
  const currencyRecord = ctx.model.currencies.get(currency);
  ctx.check(currencyRecord !== undefined, "NOT_FOUND");
  return currencyRecord;
}

function attest(ctx: OracleContext, op: OpOf<"currency.attest">): Effect {
  const { currency, until } = op;
  const currencyRecord = requireCurrency(ctx, currency);
  if (currencyRecord === undefined) return undefined;
  ctx.check(currencyRecord.attestor === ctx.acting, "NOT_YOURS");
  ctx.check(until > ctx.now, "DEADLINE_PASSED");
  ctx.check(until <= ctx.now + ctx.parameter("attestationMax"), "DEADLINE_OUT_OF_BOUNDS");
  return () => {
    const amount = BigInt(op.amount);
    const dailyLimit = BigInt(op.dailyLimit ?? currencyRecord.dailyLimit);
    ctx.model.currencies.set(currency, {
      ...currencyRecord,
      attested: amount,
      attestedUntil: until,
      dailyLimit,
    });
    ctx.emit("currency.attested", { currency, amount, until, digest: op.digest, dailyLimit: op.dailyLimit });
  };
}

function mint(ctx: OracleContext, op: OpOf<"currency.mint">): Effect {
  const { currency } = op;
  const [to, amount] = [show(op.to), BigInt(op.amount)];
  const currencyRecord = requireCurrency(ctx, currency);
  if (currencyRecord === undefined) return undefined;
  ctx.check(currencyRecord.issuer === ctx.acting, "NOT_YOURS");
  ctx.check(currencyRecord.bridged !== true, "BRIDGED_CURRENCY");
  ctx.check(amount > 0n, "AMOUNT_ZERO");
  ctx.check(!currencyRecord.paused, "CURRENCY_PAUSED");
  ctx.check(ctx.now <= currencyRecord.attestedUntil, "ATTESTATION_EXPIRED");
  ctx.check(currencyRecord.supply + amount <= SAFE_MAX, "OVERFLOW");
  ctx.check(currencyRecord.supply + amount <= currencyRecord.attested, "RESERVES_EXCEEDED");
  checkCredit(ctx, to, currency, amount);
  const source = op.credit && `${currency} ${show(op.credit.id)}`;
  ctx.check(source === undefined || !ctx.model.bankCredits.has(source), "CREDIT_MINTED");
  const isLimited = source !== undefined && ctx.model.creditApprovals.get(source) !== `${to} ${amount}`;
  const day = `${currency} ${ctx.now / 86_400_000_000_000n}`;
  const total = (ctx.model.dailyCredits.get(day) ?? 0n) + amount;
  ctx.check(!isLimited || total <= currencyRecord.dailyLimit, "CREDIT_NOT_APPROVED");
  return () => {
    if (isLimited) ctx.model.dailyCredits.set(day, total);
    if (source !== undefined) ctx.model.bankCredits.add(source);
    addSupply(ctx.model, currency, currencyRecord, amount);
    addFree(ctx.model, to, currency, amount);
    ctx.emit("currency.minted", { currency, amount, to });
  };
}

function approve(ctx: OracleContext, { currency, to, amount, credit }: OpOf<"currency.approve">): Effect {
  const currencyRecord = requireCurrency(ctx, currency);
  if (currencyRecord === undefined) return undefined;
  ctx.check(currencyRecord.attestor === ctx.acting, "NOT_YOURS");
  return () => {
    ctx.model.creditApprovals.set(`${currency} ${show(credit)}`, `${show(to)} ${amount}`);
    ctx.emit("currency.approved", { currency, amount, to, credit });
  };
}

function setMinimum(ctx: OracleContext, { currency, amount }: OpOf<"currency.setMinimum">): Effect {
  const currencyRecord = requireCurrency(ctx, currency);
  if (currencyRecord === undefined) return undefined;
  ctx.check(currencyRecord.issuer === ctx.acting, "NOT_YOURS");
  return () => {
    ctx.model.currencies.set(currency, { ...currencyRecord, minWithdrawal: BigInt(amount) });
    ctx.emit("currency.minimumSet", { currency, amount });
  };
}

function burn(ctx: OracleContext, op: OpOf<"currency.burn">): Effect {
  const { currency } = op;
  const [by = "", amount] = [ctx.acting, BigInt(op.amount)];
  checkDebit(ctx, by, currency, amount);
  const currencyRecord = requireCurrency(ctx, currency);
  if (currencyRecord === undefined) return undefined;
  ctx.check(currencyRecord.issuer === by, "NOT_YOURS");
  return () => {
    addFree(ctx.model, by, currency, -amount);
    addSupply(ctx.model, currency, currencyRecord, -amount);
    ctx.emit("currency.burned", { currency, amount });
  };
}

function freeze(ctx: OracleContext, op: OpOf<"pay.freeze" | "pay.unfreeze">): Effect {
  const { model } = ctx;
  const { currency } = op;
  const account = show(op.account);
  const currencyRecord = requireCurrency(ctx, currency);
  ctx.check(currencyRecord === undefined || currencyRecord.issuer === ctx.acting, "NOT_YOURS");
  ctx.check(model.participants.has(account), "NOT_FOUND");
  ctx.check(!model.closed.has(account), "CLOSED");
  const balance = model.balance(account, currency);
  if (op.kind === "pay.freeze") ctx.check(balance.frozen === undefined, "FROZEN");
  else ctx.check(balance.frozen !== undefined, "NOT_FROZEN");
  return () => {
    const order = op.kind === "pay.freeze" ? show(op.order) : undefined;
    model.putBalance(account, currency, { ...balance, frozen: order });
    ctx.emit(order === undefined ? "pay.unfrozen" : "pay.frozen", { currency, account, order });
  };
}

/** Models an operation of the payments module. Returns "other" for any other operation. */
export function paymentEffect(ctx: OracleContext, op: Op): Effect | "other" {
  switch (op.kind) {
    case "pay.transfer":
      return transfer(ctx, op);
    case "pay.hold":
      return hold(ctx, op);
    case "pay.post":
      return post(ctx, op);
    case "pay.void":
      return voidHold(ctx, op);
    case "pay.redeem":
      return redeem(ctx, op);
    case "pay.freeze":
    case "pay.unfreeze":
      return freeze(ctx, op);
    case "currency.attest":
      return attest(ctx, op);
    case "currency.mint":
      return mint(ctx, op);
    case "currency.approve":
      return approve(ctx, op);
    case "currency.setMinimum":
      return setMinimum(ctx, op);
    case "currency.burn":
      return burn(ctx, op);
    case "currency.lock":
      return lock(ctx, op);
    case "currency.refund":
      return refundRedemption(ctx, show(op.hold), op);
    case "currency.honour":
      return honour(ctx, op);
    default:
      return "other";
  }
}

export function expireHold(
  ctx: OracleContext,
  kind: "pay.holdExpires" | "pay.redemptionExpires",
  id: string,
): void {
  const holdRecord = ctx.model.holds.get(id);
  ctx.check(holdRecord !== undefined, "NOT_FOUND");
  if (holdRecord === undefined) return;
  const { currency, payer, left: amount } = holdRecord;
  refundHold(ctx, id, holdRecord);
  const recipient = kind === "pay.holdExpires" ? { payer } : { holder: payer };
  const eventKind = kind === "pay.holdExpires" ? "pay.released" : "pay.redemptionExpired";
  ctx.emit(eventKind, { currency, amount, hold: id, ...recipient });
}
