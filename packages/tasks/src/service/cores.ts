/** Core deposits (RM-5, RM-6). `offerUnit` asks for one, and `acceptUnit` pays it. */

import { InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { durationInWords, shortId } from "@touchmark/client/text";
import { equalBytes, type Id } from "@touchmark/core";
import { type CoreDeposit, coreDeposits, designVersions, units } from "@touchmark/state";
import { type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { requireActingAs, requireStatus } from "../records/checks.ts";
import { type Found, participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { requireInHand } from "./remanufacture.ts";
import { resolveByUnit } from "./unit-cases.ts";

interface DepositInput {
  readonly deposit: Id<"core">;
}

/** Finds a deposit by its id, or by the serial number of the unit that was sold or returned. */
export function resolveCoreDeposit(
  client: WorkflowClient,
  text: string,
): Promise<Found<"core", CoreDeposit>> {
  return resolveByUnit(client, coreDeposits, text, (it) => [it.sold, it.core]);
}

async function requireDeposit(
  client: WorkflowClient,
  { deposit: id }: DepositInput,
  ...allowed: readonly CoreDeposit["status"][]
): Promise<CoreDeposit> {
  const record = await client.require(coreDeposits, id);
  const name = shortId("core", id);
  requireStatus(`deposit ${name}`, record.status, allowed, `See \`touchmark core show ${name}\`.`);
  return record;
}

/** Gives a used unit of the same design to the seller. The default is the unit that was sold. */
export async function returnCore(
  client: WorkflowClient,
  input: DepositInput & { readonly unit?: Id<"unit"> | undefined },
): Promise<void> {
  await client.submit("core.return", input, async () => {
    const { buyer, seller, sold, design, amount, currency } = await requireDeposit(client, input, "HELD");
    await requireActingAs(client, [buyer], "return a core for this deposit");
    const { unit = sold } = input;
    const { serial, version } = await requireInHand(client, unit, "return");
    if (!equalBytes((await client.require(designVersions, version)).design, design))
      throw new InputError(
        `${serial} is of another design`,
        "Return a unit of the design that you bought.",
        "CORE_MISMATCH",
      );
    const [name, term] = await Promise.all([
      participantName(client, seller),
      client.parameter("coreReviewTerm"),
    ]);
    const warning = `WARNING: ${serial} is the unit that you bought with this deposit. Its price is not refunded. To keep it, return a used unit of the same design instead.`;
    await client.confirm({
      title: `Return ${serial} to ${name}`,
      lines: [{ label: "Your deposit", value: await client.money(amount, currency) }],
      notes: [
        ...(equalBytes(unit, sold) ? [warning] : []),
        `${name} becomes its owner now. You get the deposit back within ${durationInWords(term)}, unless ${name} disputes the core.`,
      ],
    });
    return op("core.return", { deposit: input.deposit, unit });
  });
}

/** Refunds the deposit, and takes custody of the returned core if that is on offer. */
export async function refundCoreDeposit(client: WorkflowClient, input: DepositInput): Promise<void> {
  await client.submit("core.refund", input, async () => {
    const { buyer, seller, core, amount, currency } = await requireDeposit(
      client,
      input,
      "HELD",
      "RETURNED",
      "DISPUTED",
    );
    await requireActingAs(client, [seller], "refund this deposit");
    const offer = core && (await getIfReadable(client, units, core))?.offer;
    // The buyer can replace its offer with one that has a price.
    const isOffered =
      offer?.what === "custody" &&
      offer.price === undefined &&
      equalBytes(offer.to, seller) &&
      client.now() < offer.until;
    await client.confirm({
      title: `Refund ${await participantName(client, buyer)}'s core deposit`,
      lines: [{ label: "Deposit", value: await client.money(amount, currency) }],
      notes:
        core === undefined
          ? ["No core has been returned."]
          : isOffered
            ? ["You also confirm that you hold the core."]
            : [],
    });
    const custody =
      core && isOffered ? [op("unit.accept", { unit: core, what: "custody", price: undefined })] : [];
    return [...custody, op("core.refund", input)];
  });
}

/** Claims that the core did not arrive or is unusable. The buyer and the arbiter can read `document`. */
export async function disputeCore(
  client: WorkflowClient,
  input: DepositInput & { readonly document: FileInput },
): Promise<DocumentResult> {
  const { file } = await submitWithDocument(client, "core.dispute", input, async (digest) => {
    const { buyer, seller } = await requireDeposit(client, input, "RETURNED");
    await requireActingAs(client, [seller], "dispute this core");
    return { readers: [buyer], ops: op("core.dispute", { deposit: input.deposit, digest }) };
  });
  return { file };
}

/** If the dispute is `upheld`, the seller receives the deposit. Otherwise the buyer does. */
export async function ruleOnCore(
  client: WorkflowClient,
  input: DepositInput & { readonly upheld: boolean; readonly document: FileInput },
): Promise<DocumentResult> {
  const { deposit, upheld } = input;
  const { file } = await submitWithDocument(client, "core.rule", input, async (digest) => {
    const { buyer, seller, dispute, amount, currency } = await requireDeposit(client, input, "DISPUTED");
    await requireActingAs(client, [dispute?.arbiter], "rule on this core");
    const label = `${await participantName(client, upheld ? seller : buyer)} receives`;
    const lines = [{ label, value: await client.money(amount, currency) }];
    await client.confirm({ title: `${upheld ? "Uphold" : "Dismiss"} the dispute`, lines });
    return { readers: [buyer, seller], ops: op("core.rule", { deposit, upheld, digest }) };
  });
  return { file };
}
