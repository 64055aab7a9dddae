/** Warranty claims (RM-12 to RM-14). The other side and the warranty's arbiters can read every document. */

import { type FieldsOf, InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id } from "@touchmark/core";
import {
  isClaimable,
  openWarrantyClaims,
  type Price,
  unitWarranties,
  type Warranty,
  type WarrantyClaim,
  warrantyClaims,
} from "@touchmark/state";
import { type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { requireActingAs, requireStatus } from "../records/checks.ts";
import { type Found, participantName } from "../records/names.ts";
import type { SummaryLine, WorkflowClient } from "../runtime/client.ts";
import { resolveByUnit } from "./unit-cases.ts";

interface ClaimInput {
  readonly claim: Id<"wclm">;
}

/** Finds a claim by its id, or by its unit's serial number. */
export function resolveWarrantyClaim(
  client: WorkflowClient,
  text: string,
): Promise<Found<"wclm", WarrantyClaim>> {
  return resolveByUnit(client, warrantyClaims, text, (it) => [it.unit]);
}

async function requireClaim(
  client: WorkflowClient,
  { claim: id }: ClaimInput,
  ...allowed: readonly WarrantyClaim["status"][]
): Promise<WarrantyClaim> {
  const record = await client.require(warrantyClaims, id);
  const name = shortId("wclm", id);
  requireStatus(`claim ${name}`, record.status, allowed, `See \`touchmark warranty show ${name}\`.`);
  return record;
}

async function moneyLine(
  client: WorkflowClient,
  label: string,
  price: Price,
): Promise<readonly SummaryLine[]> {
  return price === undefined ? [] : [{ label, value: await client.money(price.amount, price.currency) }];
}

/** The unit's warranties that the caller can claim under, newest first. */
export async function claimableWarranties(
  client: WorkflowClient,
  unit: Id<"unit">,
): Promise<readonly Warranty[]> {
  const [me, time, record] = await Promise.all([
    client.me(),
    client.businessTime(),
    client.get(unitWarranties, unit),
  ]);
  return (record?.warranties ?? [])
    .filter((it) => isClaimable(it, time) && !equalBytes(it.warrantor, me))
    .toReversed();
}

export interface WarrantyClaimInput {
  readonly unit: Id<"unit">;
  /** The warranty's number. The default is the newest one in force. */
  readonly warranty?: number | undefined;
  /** Describes the defect. */
  readonly document: FileInput;
}

export async function claimWarranty(
  client: WorkflowClient,
  input: WarrantyClaimInput,
): Promise<DocumentResult & ClaimInput> {
  const { unit } = input;
  const { receipt, file } = await submitWithDocument(client, "warranty.claim", input, async (digest) => {
    const inForce = await claimableWarranties(client, unit);
    const warranty = inForce.find((it) => it.number === (input.warranty ?? it.number));
    if (warranty === undefined)
      throw new InputError(
        `the unit has no ${input.warranty === undefined ? "warranty" : `warranty ${input.warranty}`} in force that another participant owes`,
        `\`touchmark unit show ${shortId("unit", unit)}\` lists its warranties.`,
        "NO_WARRANTY",
      );
    const open = await client.get(openWarrantyClaims, { unit, claimant: await client.me() });
    if (open !== undefined)
      throw new InputError(
        "you already have an open claim for this unit",
        `See \`touchmark warranty show ${shortId("wclm", open)}\`.`,
        "DUPLICATE",
      );
    const { number, warrantor, arbiters } = warranty;
    return {
      readers: [warrantor, ...arbiters],
      ops: op("warranty.claim", { unit, warranty: number, digest }),
    };
  });
  return { claim: receipt.id("wclm", "warranty.claimed", "claim"), file };
}

export interface WarrantyAnswerInput extends ClaimInput, Pick<FieldsOf<"warranty.answer">, "remedy"> {
  /** Required for the remedy `refund`. It is paid at once. */
  readonly refund?: Price;
  /** The reasons for a rejection, or how the remedy will be delivered. */
  readonly document?: FileInput | undefined;
}

export async function answerWarrantyClaim(
  client: WorkflowClient,
  input: WarrantyAnswerInput,
): Promise<DocumentResult> {
  const { claim, remedy, refund } = input;
  const { file } = await submitWithDocument(client, "warranty.answer", input, async (digest) => {
    const { warrantor, claimant, arbiters, fee } = await requireClaim(client, input, "OPEN");
    await requireActingAs(client, [warrantor], "answer this claim");
    const name = await participantName(client, claimant);
    const lines = [
      ...(await moneyLine(client, `You pay ${name}`, refund)),
      ...(await moneyLine(client, "Held for the arbiter's fee", fee)),
    ];
    const title = remedy === "none" ? `Reject ${name}'s claim` : `Answer ${name}'s claim with a ${remedy}`;
    if (lines.length > 0) await client.confirm({ title, lines });
    return {
      readers: [claimant, ...arbiters],
      ops: op("warranty.answer", { claim, remedy, refund, digest }),
    };
  });
  return { file };
}

/** Accepts the answer, or withdraws a claim that has none yet. */
export async function closeWarrantyClaim(client: WorkflowClient, input: ClaimInput): Promise<void> {
  await client.submit("warranty.close", input, async () => {
    const { claimant } = await requireClaim(client, input, "OPEN", "ANSWERED");
    await requireActingAs(client, [claimant], "close this claim");
    return op("warranty.close", input);
  });
}

/** Returns no arbiter if the warranty names none that is eligible, so that one has to be drawn. */
export async function disputeWarrantyAnswer(
  client: WorkflowClient,
  input: ClaimInput,
): Promise<{ readonly arbiter: Id<"acct"> | undefined }> {
  await client.submit("warranty.dispute", input, async () => {
    const { claimant, fee } = await requireClaim(client, input, "ANSWERED");
    await requireActingAs(client, [claimant], "dispute this answer");
    const lines = await moneyLine(client, "Held for the arbiter's fee", fee);
    const notes = ["You get it back unless the arbiter rules against you."];
    if (lines.length > 0) await client.confirm({ title: "Take the claim to the arbiter", lines, notes });
    return op("warranty.dispute", input);
  });
  return { arbiter: (await client.require(warrantyClaims, input.claim)).arbiters[0] };
}

/** If the claim is `upheld`, the warranty is recorded as unhonoured. */
export async function ruleOnWarrantyClaim(
  client: WorkflowClient,
  input: ClaimInput & { readonly upheld: boolean; readonly document: FileInput },
): Promise<DocumentResult> {
  const { claim, upheld } = input;
  const { file } = await submitWithDocument(client, "warranty.rule", input, async (digest) => {
    const { claimant, warrantor, arbiters, fee } = await requireClaim(client, input, "DISPUTED");
    await requireActingAs(client, [arbiters[0]], "rule on this claim");
    const loser = await participantName(client, upheld ? warrantor : claimant);
    const notes = [
      upheld
        ? `The warranty is publicly recorded as not honoured by ${loser}.`
        : "The warrantor's answer stands.",
    ];
    const lines = await moneyLine(client, `${loser} pays you`, fee);
    await client.confirm({ title: `${upheld ? "Uphold" : "Dismiss"} the claim`, lines, notes });
    return { readers: [claimant, warrantor], ops: op("warranty.rule", { claim, upheld, digest }) };
  });
  return { file };
}
