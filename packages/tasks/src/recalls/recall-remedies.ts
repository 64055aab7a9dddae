/** Offering and accepting the remedy for a recalled unit. */

import { InputError, ignoreDenial, op } from "@touchmark/client";
import { type UnitRecall, verifyAuthenticity } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { publicUnits, type Remedy, recalls, units } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { priceField } from "../fields/transfer.ts";
import { makerField, unitField, unitFields, wherePrivate } from "../fields/units.ts";
import { documentDigest } from "../files/documents.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import { onlyChoice } from "../records/related.ts";
import { readWarnings } from "../records/warnings.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Values } from "../runtime/field.ts";
import { counted } from "../runtime/summary.ts";
import { suggest } from "../runtime/task.ts";
import { termsDigest } from "../runtime/terms.ts";
import { earlierCreditWarnings } from "./earlier-credits.ts";
import { OWN_RECALL } from "./recalls.ts";
import {
  type Review,
  readRemedyStep,
  requestedUnits,
  reviewRefunds,
  submitForUnits,
} from "./refund-requests.ts";

/** For example "a refund of 12.00 EUR". */
async function describeRemedy(client: TaskClient, remedy: Remedy): Promise<string> {
  if (remedy.kind === "repair") return "a repair";
  if (remedy.kind === "refund") return `a refund of ${await client.money(remedy.amount, remedy.currency)}`;
  return `the replacement ${(await client.get(publicUnits, remedy.unit))?.serial}`;
}

const CREDITS_UNREADABLE = "You cannot read the credit notes. Check that none covers these units.";
const NAME_TO_REFUND = "To refund a unit that is not selected, name it by its id.";

async function describeReview(client: TaskClient, { unit, serial, owner, doubt }: Review): Promise<string> {
  const name = owner ? `${serial} of ${await participantName(client, owner)}` : serial;
  return doubt ? `${name} (${idToText("unit", unit)}): ${doubt}` : name;
}

async function describeDoubts(client: TaskClient, label: string, reviews: readonly Review[]) {
  const lines: string[] = [];
  for (const it of reviews) if (it.doubt) lines.push(`${label}: ${await describeReview(client, it)}.`);
  return lines;
}

/** The requests that the task does not preselect are shown, so that a person decides about them. */
async function preselect(client: TaskClient, recall: Id<"rcll">) {
  const reviews = await reviewRefunds(client, recall, await requestedUnits(client, recall));
  const selected = reviews.filter((it) => !it.doubt).map((it) => it.unit);
  const others = await describeDoubts(client, "Not selected", reviews);
  if (selected.length > 0) return { selected, others };
  throw new InputError(
    others.length > 0 ? "every open request needs your decision" : "no request for a refund is open",
    [...others, NAME_TO_REFUND].join("\n"),
    "NOT_FOUND",
  );
}

async function confirmRefunds(
  client: TaskClient,
  reviews: readonly Review[],
  { amount, currency }: Extract<Remedy, { kind: "refund" }>,
  others: readonly string[],
): Promise<void> {
  const names: string[] = [];
  for (const it of reviews) names.push(await describeReview(client, { ...it, doubt: undefined }));
  await client.confirm({
    title: `Offer a refund for ${counted(reviews.length, "unit")}`,
    lines: [
      { label: "Units", value: names.join(", ") },
      { label: "Refund per unit", value: await client.money(amount, currency) },
      { label: "Held from your balance", value: await client.money(amount * reviews.length, currency) },
    ],
    notes: ["You cannot take a refund back. It returns to you if its offer expires."],
    warnings: [
      ...(await describeDoubts(client, "Check", reviews)),
      ...((await earlierCreditWarnings(client, reviews).catch(ignoreDenial)) ?? [CREDITS_UNREADABLE]),
      ...others,
      ...(others.length > 0 ? [NAME_TO_REFUND] : []),
    ],
  });
}

export const offerRemedy = task({
  name: "service.recall.offer",
  operations: ["recall.offerRemedy"],
  audience: ["certifier", "designer", "maker", "supplier"],
  title: "Offer a remedy",
  summary: "Offer the owners of recalled units a repair, a replacement or a refund",
  details:
    "Without units, a refund answers the open requests for units that you made, that the recall names, and that never came back from outside. It shows the other requests with the reason.",
  examples: [
    '"May crack in frost" HOSE-CLAMP-2 --repair repair.pdf --as sue',
    '"May crack in frost" --refund 4.50 --as mia',
  ],
  inbox: ["recall.answerRequests"],
  input: {
    recall: OWN_RECALL,
    units: unitField(
      { label: "Recalled units", hint: "Leave this out to answer requests for refunds" },
      makerField,
    )
      .list()
      .optional()
      .positional(),
    maker: makerField,
    refund: priceField("Refund per unit", "Offers a refund, and holds its amount"),
    currency: field.currency().optional(),
    repair: field.file("Repair report", "Offers a repair. Only the report's digest is recorded").optional(),
    replacement: unitField({
      label: "Replacement unit",
      hint: "Offers a unit of yours, which the owner will own",
    }).optional(),
    expires: field.deadline("Expires", "How long the owner has to accept").default("90d"),
  },
  async execute(client, { recall, units: named, repair, replacement, refund, expires }, run) {
    const given: (Remedy | undefined)[] = [
      repair && { kind: "repair", report: await documentDigest(repair) },
      replacement && { kind: "replacement", unit: replacement },
      refund && { kind: "refund", ...refund },
    ];
    const [remedy, second] = given.filter((it) => it !== undefined);
    if (remedy === undefined || second !== undefined) {
      throw new InputError("name one remedy", "Offer a repair, a replacement or a refund.");
    }
    if (remedy.kind !== "refund" && named?.length !== 1) {
      throw new InputError("name one recalled unit", "Only a refund can cover several.");
    }
    let others: readonly string[] = [];
    const count = await submitForUnits(client, run, {
      async find() {
        if (named !== undefined) return named;
        const found = await preselect(client, recall);
        others = found.others;
        return found.selected;
      },
      async confirm(ids) {
        if (remedy.kind === "refund") {
          await confirmRefunds(client, await reviewRefunds(client, recall, ids), remedy, others);
        } else if (remedy.kind === "replacement") {
          await client.confirm({ title: `Offer ${await describeRemedy(client, remedy)}`, lines: [] });
        }
      },
      opOf: (unit) => op("recall.offerRemedy", { recall, unit, remedy, until: client.after(expires) }),
    });
    return { kind: remedy.kind, count };
  },
  report: ({ result }) =>
    `Offered a ${result.kind} for ${counted(result.count, "unit")}. Each owner must accept it.`,
});

/** The open offers for the unit itself, which its owner can accept. */
async function offersOf(client: TaskClient, unit: Id<"unit">, ids: readonly Id<"rcll">[]) {
  const steps = await Promise.all(
    ids.map(async (recall) => ({ recall, ...(await readRemedyStep(client, { recall, unit })) })),
  );
  return steps.flatMap(({ recall, offer }) => (offer ? [{ recall, ...offer }] : []));
}

async function ownRecalls(client: TaskClient, unit: Id<"unit">): Promise<readonly UnitRecall[]> {
  const { recalls: found } = await verifyAuthenticity(client.light, { unit });
  return found.filter((it) => !it.isInPart && equalBytes(it.unit, unit));
}

async function hasRemedy(client: TaskClient, unit: Id<"unit">): Promise<boolean> {
  // One request rules out most units, whose passports would each need many proofs.
  const warnings = await readWarnings(client.api, [idToText("unit", unit)]);
  if (!warnings.some((it) => it.kind === "recalled")) return false;
  const ids = (await ownRecalls(client, unit)).map((it) => it.id);
  return (await offersOf(client, unit, ids)).length > 0;
}

const CHOICE_FIELDS = {
  ...unitFields({
    where: wherePrivate(
      (it, { client, isMe }, id) => (it.parent !== undefined || isMe(it.owner)) && hasRemedy(client, id),
    ),
  }),
  recall: field
    .record(recalls, { hint: "The recall, if the unit has several, or if it was cancelled" })
    .optional(),
};

type RemedyChoice = Values<typeof CHOICE_FIELDS>;

function noRemedyError(serial: string, own: readonly UnitRecall[]): InputError {
  const [waiting] = own.filter((it) => it.remedy === undefined);
  if (own.length === 0) {
    return new InputError(
      `${serial} is not recalled`,
      "For a recalled part, name the part itself. If the recall was cancelled, name the recall.",
      "NOT_RECALLED",
    );
  }
  if (waiting === undefined) {
    return new InputError(
      `${serial} has already had its remedy`,
      "Each recall gives one.",
      "ALREADY_REMEDIED",
    );
  }
  return new InputError(
    `no remedy is on offer for ${serial}`,
    "Ask the issuer for one.",
    "REMEDY_NOT_OFFERED",
    {
      fix: suggest("service.recall.request", idToText("rcll", waiting.id)),
    },
  );
}

async function chooseOffer(client: TaskClient, { unit, recall }: RemedyChoice, serial: string) {
  const own = (await ownRecalls(client, unit)).filter((it) => equalBytes(it.id, recall ?? it.id));
  // RC-7: an offered refund outlasts its recall, so the owner can name a recall that the passport lacks.
  const only = onlyChoice(
    await offersOf(client, unit, recall ? [recall] : own.map((it) => it.id)),
    { plural: "remedies", by: "its recall" },
    (it) => `recall ${shortId("rcll", it.recall)}, remedy ${it.remedy.kind}`,
  );
  if (only === undefined) throw noRemedyError(serial, own);
  return only;
}

const CONSEQUENCES: Readonly<Record<Remedy["kind"], string>> = {
  repair: "Accept only once the repair is done. The passport then stops warning about this recall.",
  replacement:
    "You become the owner of the replacement. The recalled unit stays recalled, and cannot be returned for a credit.",
  refund: "The unit stays recalled. Neither it nor its assembly can then be returned for a credit.",
};

export const acceptRemedy = task({
  name: "service.recall.accept",
  operations: ["recall.acceptRemedy"],
  audience: ["participant"],
  title: "Accept the remedy",
  summary: "Accept the remedy for your recalled unit",
  details: "A unit gets one remedy per recall. Only a repair removes the warning from its passport.",
  examples: ["HOSE-CLAMP-1 --as cy"],
  inbox: ["recall.acceptRemedy"],
  input: CHOICE_FIELDS,
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { serial } = await client.require(units, input.unit);
      const { recall, remedy, partChanges } = await chooseOffer(client, input, serial);
      const notes = [CONSEQUENCES[remedy.kind], "A unit gets one remedy per recall."];
      await client.confirm({
        terms: termsDigest(recall, input.unit, remedy, partChanges),
        title: `Accept ${await describeRemedy(client, remedy)} for ${serial}`,
        lines: [],
        notes,
      });
      return op("recall.acceptRemedy", { recall, unit: input.unit, remedy, partChanges });
    }),
  report: ({ shown }) => `Accepted the remedy for ${shown.unit}.`,
});
