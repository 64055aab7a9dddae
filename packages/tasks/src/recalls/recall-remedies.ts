/** What a recall means for the holder of a unit: acknowledging it, and getting a remedy. */

import { InputError, op } from "@touchmark/client";
import { isUnrepaired, type UnitRecall, verifyAuthenticity } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { type Duration, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  isAffected,
  isRefundable,
  jobPeriods,
  markCountOf,
  publicUnits,
  type Remedy,
  recallFunds,
  remedyOffers,
  units,
} from "@touchmark/state";
import { requireActingAs } from "../records/checks.ts";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { requireOwnRecall } from "./recalls.ts";

export interface Acknowledgement {
  /** Take the unit even if it is recalled or contains a recalled part. */
  readonly acknowledgeRecall?: boolean | undefined;
}

/** RC-6: the `acknowledged` field for buying or installing a unit. Throws if the caller must acknowledge a recall. */
export async function acknowledgementFor(
  client: WorkflowClient,
  unit: Id<"unit">,
  { acknowledgeRecall = false }: Acknowledgement,
): Promise<number | undefined> {
  // The number is read first, so that it covers no recall that the user is not shown.
  const marks = await withProvenState(client, (state) =>
    isAffected(state, unit) ? markCountOf(state, unit) : undefined,
  );
  const { recalls, reasons, checked, unitRecord } = await verifyAuthenticity(client.light, { unit });
  const serial = unitRecord?.serial ?? shortId("unit", unit);
  if (reasons.some((it) => it.code === "LOT_BLOCKED"))
    client.warn(`${serial} contains material from a lot that its certifier has blocked.`);
  const notes = recalls.filter(isUnrepaired).map((it) => `${it.serial}: ${it.record.reason}`);
  // The ledger can still ask for an acknowledgement after every recall was withdrawn.
  if (notes.length === 0 && (marks === undefined || checked.length > 0)) return marks;
  if (!acknowledgeRecall)
    throw new InputError(
      `${serial} is recalled or contains a recalled part`,
      [...notes, "To take it anyway, repeat the request with --acknowledge-recall."].join("\n"),
      "RECALL_UNACKNOWLEDGED",
    );
  await client.confirm({ title: `Acknowledge the recall of ${serial}`, lines: [], notes });
  return marks;
}

/** For example "a refund of 12.00 EUR". */
export async function describeRemedy(client: WorkflowClient, remedy: Remedy): Promise<string> {
  if (remedy.kind === "repair") return "a repair";
  if (remedy.kind === "refund") return `a refund of ${await client.money(remedy.amount, remedy.currency)}`;
  return `the replacement ${(await client.get(publicUnits, remedy.unit))?.serial}`;
}

export interface RemedyOffer {
  readonly recall: Id<"rcll">;
  readonly unit: Id<"unit">;
  /** A refund is for the fund's amount. */
  readonly remedy: Exclude<Remedy, { kind: "refund" }> | { readonly kind: "refund" };
  readonly expiresIn: Duration;
}

async function refundOf(client: WorkflowClient, recall: Id<"rcll">): Promise<Remedy | undefined> {
  const fund = await client.get(recallFunds, recall);
  return fund && { kind: "refund", currency: fund.currency, amount: fund.perUnit };
}

export async function offerRemedy(client: WorkflowClient, input: RemedyOffer): Promise<void> {
  const { recall, unit, expiresIn } = input;
  await client.submit("recall.offerRemedy", input, async () => {
    await requireOwnRecall(client, recall, "offer a remedy");
    const remedy = input.remedy.kind === "refund" ? await refundOf(client, recall) : input.remedy;
    if (remedy === undefined)
      throw new InputError(
        "the recall has no open fund",
        `Run \`touchmark recall fund ${shortId("rcll", recall)}\` first.`,
        "REMEDY_NOT_OFFERED",
      );
    const title = `Offer ${await describeRemedy(client, remedy)}`;
    if (remedy.kind !== "repair") await client.confirm({ title, lines: [] });
    return op("recall.offerRemedy", { recall, unit, remedy, until: client.after(expiresIn) });
  });
}

/** The remedies that the unit's owner can accept now. An offered one comes first. */
export async function availableRemedies(
  client: WorkflowClient,
  { id: recall, record, unit, isRecorded, remedy }: UnitRecall,
): Promise<readonly Remedy[]> {
  if (!isRecorded || remedy !== undefined) return [];
  const [offer, refund, full] = await Promise.all([
    client.get(remedyOffers, { recall, unit }),
    refundOf(client, recall),
    client.require(units, unit),
  ]);
  const offered = offer !== undefined && offer.until > client.now() ? offer.remedy : undefined;
  const isDue =
    offered?.kind === "refund" || isRefundable(unit, full, await client.get(jobPeriods, full.job), record);
  return [
    ...(offered === undefined || offered.kind === "refund" ? [] : [offered]),
    ...(refund !== undefined && isDue ? [refund] : []),
  ];
}

export interface RemedyChoice {
  readonly unit: Id<"unit">;
  /** Needed only if several recalls offer a remedy. */
  readonly recall?: Id<"rcll"> | undefined;
  /** Needed only if there is a choice. */
  readonly kind?: Remedy["kind"] | undefined;
}

async function noRemedyError(
  client: WorkflowClient,
  serial: string,
  own: readonly UnitRecall[],
  kind: RemedyChoice["kind"],
): Promise<InputError> {
  const [waiting] = own.filter((it) => it.remedy === undefined);
  if (own.length === 0)
    return new InputError(
      `${serial} is not recalled`,
      "For a recalled part, name the part itself.",
      "NOT_RECALLED",
    );
  if (waiting === undefined)
    return new InputError(
      `${serial} has already had its remedy`,
      "Each recall gives one.",
      "ALREADY_REMEDIED",
    );
  const unavailable = (reason: string, advice: string) =>
    new InputError(
      `no ${kind ?? "remedy"} is available for ${serial}: ${reason}`,
      advice,
      "REMEDY_NOT_OFFERED",
    );
  if (!waiting.isRecorded)
    return unavailable(
      "the recall has not reached it yet",
      `Run \`touchmark recall extend ${idToText("rcll", waiting.id)}\`.`,
    );
  const issuer = await participantName(client, waiting.record.issuer);
  if (kind !== undefined && kind !== "refund")
    return unavailable("there is no open offer of one", `Ask ${issuer} to offer one.`);
  // The ledger deletes an empty or expired fund, so these cases cannot be told apart.
  if ((await client.get(recallFunds, waiting.id)) === undefined)
    return unavailable(
      "the recall's refund fund is used up, has expired or was never opened",
      `Ask ${issuer} to fund more refunds, or to offer a repair or a replacement.`,
    );
  return unavailable(
    "the fund covers only paid units that were made from the recalled source before the recall",
    `Ask ${issuer} to offer a remedy for this unit.`,
  );
}

async function chooseRemedy(client: WorkflowClient, { unit, recall, kind }: RemedyChoice, serial: string) {
  const { recalls } = await verifyAuthenticity(client.light, { unit });
  const own = recalls.filter((it) => equalBytes(it.unit, unit) && equalBytes(it.id, recall ?? it.id));
  const choices: { readonly recall: Id<"rcll">; readonly remedy: Remedy }[] = [];
  for (const it of own)
    for (const remedy of await availableRemedies(client, it))
      if (remedy.kind === (kind ?? remedy.kind)) choices.push({ recall: it.id, remedy });
  const [only, second] = choices;
  if (only === undefined) throw await noRemedyError(client, serial, own, kind);
  if (second === undefined) return only;
  const flags = choices.map((it) => `\n  --recall ${shortId("rcll", it.recall)} --remedy ${it.remedy.kind}`);
  throw new InputError(
    `${serial} has ${choices.length} remedies`,
    `Choose one:${flags.join("")}`,
    "AMBIGUOUS",
  );
}

const CONSEQUENCES: Readonly<Record<Remedy["kind"], string>> = {
  repair: "Accept only once the repair is done. The passport then stops warning about this recall.",
  replacement: "You become the owner of the replacement. The recalled unit stays recalled.",
  refund: "The unit stays recalled.",
};

export async function acceptRemedy(client: WorkflowClient, input: RemedyChoice): Promise<void> {
  await client.submit("recall.acceptRemedy", input, async () => {
    const { unit } = input;
    let top = await client.require(units, unit);
    const { serial } = top;
    while (top.parent !== undefined) top = await client.require(units, top.parent);
    await requireActingAs(client, [top.owner], `accept a remedy for ${serial}`);
    const { recall, remedy } = await chooseRemedy(client, input, serial);
    const notes = [CONSEQUENCES[remedy.kind], "A unit gets one remedy per recall."];
    await client.confirm({
      title: `Accept ${await describeRemedy(client, remedy)} for ${serial}`,
      lines: [],
      notes,
    });
    return op("recall.acceptRemedy", { recall, unit, remedy });
  });
}
