/** I-26, I-27: admitted accounts cost nothing to create, so the customers of one registrar share their limits. */
import type { Id } from "@touchmark/core";
import { addToCounter } from "../../execution/counter.ts";
import { allowanceUsage } from "../../execution/limits/budgets.ts";
import type { Context } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import {
  customerStorageUsage,
  isAdmitted,
  participants,
  payingCustomers,
  storageUsage,
  UNPAID_STORAGE_BYTES,
} from "../../records/identity.ts";

const MIB = 1_048_576;
/** Customers that have never paid can fill only half of the shared storage. */
const UNPAID_STORAGE_DIVISOR = 2;

/** Only an issuer's or a seller's transaction may call this. Customers could otherwise pass one cent around. */
export function recordPayingCustomer(ctx: Context, account: Id<"acct">): void {
  if (!isAdmitted(ctx.get(participants, account))) return;
  ctx.put(payingCustomers, account, true);
  for (const by of ["key", "session"] as const) {
    if (ctx.get(allowanceUsage, { account, by }) !== undefined) ctx.remove(allowanceUsage, { account, by });
  }
}

/** Returns the total of the registrar's customers, or undefined if the account is not an admitted customer. */
export function addCustomerStorage(ctx: Context, account: Id<"acct">, bytes: number): number | undefined {
  const participant = ctx.require(participants, account);
  if (!isAdmitted(participant) || participant.registrar === undefined || bytes === 0) return undefined;
  return addToCounter(ctx, customerStorageUsage, participant.registrar, bytes);
}

export function chargeCustomerStorage(ctx: Context, account: Id<"acct">, size: number): void {
  const total = addCustomerStorage(ctx, account, size);
  if (total === undefined) return;
  const isPaying = ctx.get(payingCustomers, account) === true;
  const fits = isPaying || (ctx.get(storageUsage, account) ?? 0) <= UNPAID_STORAGE_BYTES;
  check(fits, "CUSTOMER_STORAGE_FULL", { size, quota: UNPAID_STORAGE_BYTES });
  const divisor = isPaying ? 1 : UNPAID_STORAGE_DIVISOR;
  const quota = (ctx.parameter("customerStorageMiB") * MIB) / divisor;
  check(total <= quota, "CUSTOMER_STORAGE_FULL", { size, quota });
}
