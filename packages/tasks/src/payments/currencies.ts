/** The work of a currency's issuer and attestor. */

import { InputError, op } from "@touchmark/client";
import { Duration, equalBytes, type Id, type Txid } from "@touchmark/core";
import { type Currency, currencies, holds } from "@touchmark/state";
import { type HashedFile, storeDocuments } from "../files/order-documents.ts";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { moneyLine } from "../runtime/summary.ts";
import { type Money, requireFunds } from "./payments.ts";

async function requireOffice(
  client: WorkflowClient,
  code: string,
  office: "issuer" | "attestor",
): Promise<Currency> {
  const currency = await client.require(currencies, code);
  if (equalBytes(currency[office], await client.me())) return currency;
  const advice = `Only ${await participantName(client, currency[office])} can do this. Check --as.`;
  throw new InputError(`you are not the ${office} of ${code}`, advice, "NOT_YOURS");
}

export interface AttestationInput extends Money {
  /** It is stored as a public file, because every holder relies on it. */
  readonly report: HashedFile;
  /** The default is the longest time that the network allows, less a tenth. */
  readonly expiresIn?: Duration | undefined;
}

/** Confirms the issuer's reserves, which limit how much it can mint. */
export function attestReserves(
  client: WorkflowClient,
  { amount, currency, report, expiresIn }: AttestationInput,
): Promise<{ readonly files: readonly Id<"file">[] }> {
  const fields = { amount, currency, digest: report.digest };
  return client.run("currency.attest", { ...fields, expiresIn }, async (run) => {
    await run.submit("attest", async () => {
      await requireOffice(client, currency, "attestor");
      const max = await client.parameter("attestationMax");
      return op("currency.attest", {
        ...fields,
        until: client.after(expiresIn ?? Duration.of(max - max / 10n)),
      });
    });
    return { files: await storeDocuments(client, run, [report], "public") };
  });
}

export async function mintMoney(
  client: WorkflowClient,
  input: Money & { readonly to: Id<"acct"> },
): Promise<{ readonly txid: Txid }> {
  const { to, amount, currency } = input;
  const { txid } = await client.submit("currency.mint", input, async () => {
    const { supply, attested, attestedUntil, attestor } = await requireOffice(client, currency, "issuer");
    const available = client.now() > attestedUntil ? 0 : Math.max(0, attested - supply);
    if (amount > available)
      throw new InputError(
        `the attested reserves cover only ${await client.money(available, currency)} more`,
        `Ask ${await participantName(client, attestor)} to run \`touchmark currency attest\`.`,
        "RESERVES_EXCEEDED",
      );
    await client.confirm({
      title: `Mint ${currency}`,
      lines: [
        await moneyLine(client, `To ${await participantName(client, to)}`, amount, currency),
        await moneyLine(client, "Supply afterwards", supply + amount, currency),
        await moneyLine(client, "Attested reserves", attested, currency),
      ],
    });
    return op("currency.mint", { to, amount, currency });
  });
  return { txid };
}

/** Destroys money in the issuer's own account. */
export async function burnMoney(client: WorkflowClient, input: Money): Promise<{ readonly txid: Txid }> {
  const { amount, currency } = input;
  const { txid } = await client.submit("currency.burn", input, async () => {
    await requireOffice(client, currency, "issuer");
    await requireFunds(client, amount, currency);
    const lines = [await moneyLine(client, "Destroyed from your balance", amount, currency)];
    await client.confirm({ title: `Burn ${currency}`, lines });
    return op("currency.burn", { amount, currency });
  });
  return { txid };
}

/** Confirms that a redemption was paid out off the ledger. */
export async function honourRedemption(
  client: WorkflowClient,
  input: { readonly hold: Id<"hold"> },
): Promise<{ readonly txid: Txid }> {
  const { txid } = await client.submit("currency.honour", input, async () => {
    const { payer, left, currency, owner } = await client.require(holds, input.hold);
    if (owner.kind !== "redemption")
      throw new InputError(
        "this hold is not a redemption",
        "Use the id that `touchmark pay redeem` printed.",
        "HOLD_OWNED",
      );
    await requireOffice(client, currency, "issuer");
    await client.confirm({
      title: `Confirm that you have paid out ${await participantName(client, payer)}`,
      lines: [await moneyLine(client, "Destroyed on the ledger", left, currency)],
    });
    return op("currency.honour", input);
  });
  return { txid };
}

export interface AccountInCurrency {
  readonly account: Id<"acct">;
  readonly currency: string;
}

/** Stops debits of a balance. The account's holder can read `legalOrder`. */
export function freezeBalance(
  client: WorkflowClient,
  { account, currency, legalOrder }: AccountInCurrency & { readonly legalOrder: HashedFile },
): Promise<{ readonly files: readonly Id<"file">[] }> {
  const fields = { account, currency, order: legalOrder.digest };
  return client.run("pay.freeze", fields, async (run) => {
    await run.submit("freeze", async () => {
      await requireOffice(client, currency, "issuer");
      await client.confirm({
        title: `Freeze the ${currency} of ${await participantName(client, account)}`,
        lines: [],
      });
      return op("pay.freeze", fields);
    });
    return { files: await storeDocuments(client, run, [legalOrder], [account]) };
  });
}

export async function unfreezeBalance(
  client: WorkflowClient,
  input: AccountInCurrency,
): Promise<{ readonly txid: Txid }> {
  const { txid } = await client.submit("pay.unfreeze", input, async () => {
    await requireOffice(client, input.currency, "issuer");
    return op("pay.unfreeze", input);
  });
  return { txid };
}
