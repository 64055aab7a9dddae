/** Payments between participants: transfers, holds and redemptions. */

import { InputError, op } from "@touchmark/client";
import { type Amount, type Duration, equalBytes, type Id, type Txid } from "@touchmark/core";
import { balances, currencies, type Hold, holds } from "@touchmark/state";
import { type HashedFile, storeDocuments, textFile } from "../files/order-documents.ts";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { isAccessDenied } from "../runtime/ledger-reads.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";

export interface Money {
  readonly amount: Amount;
  readonly currency: string;
}

/** Throws unless the caller can spend this much. A delegate may be unable to read the balance, and is not stopped. */
export async function requireFunds(client: WorkflowClient, amount: number, currency: string): Promise<void> {
  if (amount === 0) return;
  const free = await client.get(balances, { account: await client.me(), currency }).then(
    (balance) => balance?.free ?? 0,
    (error: unknown) => (isAccessDenied(error) ? amount : Promise.reject(error)),
  );
  if (free >= amount) return;
  const { issuer, bridged } = await client.require(currencies, currency);
  const source = bridged
    ? "Move more into the channel with `touchmark channel deposit`."
    : `Ask the currency's issuer, ${await participantName(client, issuer)}, for more.`;
  throw new InputError(
    `this needs ${await client.money(amount, currency)}, but you have ${await client.money(free, currency)} free`,
    `${source} Money on hold cannot be spent.`,
    "INSUFFICIENT_FUNDS",
  );
}

export async function transferMoney(
  client: WorkflowClient,
  input: Money & { readonly to: Id<"acct"> },
): Promise<{ readonly txid: Txid }> {
  const { to, amount, currency } = input;
  const { txid } = await client.submit("pay.transfer", input, async () => {
    await requireFunds(client, amount, currency);
    const lines = [await moneyLine(client, "You pay", amount, currency)];
    const notes = ["A transfer cannot be undone."];
    await client.confirm({ title: `Transfer to ${await participantName(client, to)}`, lines, notes });
    return op("pay.transfer", { to, amount, currency });
  });
  return { txid };
}

export interface HoldInput extends Money {
  readonly payee: Id<"acct">;
  /** Who decides how much is paid. The default is the caller. */
  readonly releaser?: Id<"acct"> | undefined;
  readonly expiresIn: Duration;
}

export async function holdMoney(
  client: WorkflowClient,
  input: HoldInput,
): Promise<{ readonly hold: Id<"hold"> }> {
  const { payee, amount, currency } = input;
  const receipt = await client.submit("pay.hold", input, async () => {
    await requireFunds(client, amount, currency);
    const releaser = input.releaser ?? (await client.me());
    const until = client.after(input.expiresIn);
    await client.confirm({
      title: `Hold money for ${await participantName(client, payee)}`,
      lines: [await moneyLine(client, "You set aside", amount, currency)],
      notes: [
        `${await participantName(client, releaser)} decides how much is paid.`,
        `The rest returns to you at ${formatDeadline(until)}. You cannot take it back earlier.`,
      ],
    });
    return op("pay.hold", { payee, releaser, amount, currency, until });
  });
  return { hold: receipt.id("hold", "pay.held", "hold") };
}

async function requirePaymentHold(client: WorkflowClient, id: Id<"hold">) {
  const hold: Hold = await client.require(holds, id);
  if (hold.owner.kind === "parties") return { ...hold, ...hold.owner };
  throw new InputError(
    "this hold was not created by `touchmark pay hold`",
    "It ends with its order, RFQ, contest or redemption.",
    "HOLD_OWNED",
  );
}

/** Pays a hold to its payee. The default amount is all that is left. */
export async function releaseHeldMoney(
  client: WorkflowClient,
  input: { readonly hold: Id<"hold">; readonly amount?: Amount | undefined },
): Promise<{ readonly txid: Txid }> {
  const { txid } = await client.submit("pay.post", input, async () => {
    const { payer, payee, releaser, left, currency } = await requirePaymentHold(client, input.hold);
    const { amount = left } = input;
    if (!equalBytes(releaser, await client.me()))
      throw new InputError(
        `only ${await participantName(client, releaser)} can release this hold`,
        "Check --as.",
        "NOT_RELEASER",
      );
    if (amount > left)
      throw new InputError(
        `the hold has only ${await client.money(left, currency)} left`,
        "Release at most that.",
        "INSUFFICIENT_FUNDS",
      );
    await client.confirm({
      title: `Release money that ${await participantName(client, payer)} set aside`,
      lines: [
        await moneyLine(client, `To ${await participantName(client, payee)}`, amount, currency),
        await moneyLine(client, "Left on hold", left - amount, currency),
      ],
    });
    return op("pay.post", { hold: input.hold, amount });
  });
  return { txid };
}

/** Returns the money left in a hold to its payer. */
export async function voidHold(
  client: WorkflowClient,
  input: { readonly hold: Id<"hold"> },
): Promise<{ readonly txid: Txid }> {
  const { txid } = await client.submit("pay.void", input, async () => {
    const { payer, left, currency } = await requirePaymentHold(client, input.hold);
    const lines = [
      await moneyLine(client, `Back to ${await participantName(client, payer)}`, left, currency),
    ];
    await client.confirm({ title: "Void the hold", lines });
    return op("pay.void", input);
  });
  return { txid };
}

/** Asks the issuer to pay money out off the ledger. Only the issuer can read `instructions`. */
export function redeemMoney(
  client: WorkflowClient,
  { amount, currency, instructions }: Money & { readonly instructions: HashedFile | string },
): Promise<{ readonly hold: Id<"hold">; readonly files: readonly Id<"file">[] }> {
  const isText = typeof instructions === "string";
  return client.run(
    "pay.redeem",
    [amount, currency, isText ? instructions : instructions.digest],
    async (run) => {
      const file = isText ? await textFile(run, instructions) : instructions;
      const { issuer } = await client.require(currencies, currency);
      const receipt = await run.submit("redeem", async () => {
        await requireFunds(client, amount, currency);
        const until = client.after(await client.parameter("redemptionTerm"));
        await client.confirm({
          title: `Redeem money with ${await participantName(client, issuer)}`,
          lines: [await moneyLine(client, "You give up", amount, currency)],
          notes: [`It returns to you unless the issuer confirms the payout by ${formatDeadline(until)}.`],
        });
        return op("pay.redeem", { amount, currency, payout: file.digest });
      });
      const files = await storeDocuments(client, run, [file], [issuer]);
      return { hold: receipt.id("hold", "pay.redeeming", "hold"), files };
    },
  );
}
