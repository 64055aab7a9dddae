/** Offering and accepting the remedy for a recalled unit. */

import { InputError, op } from "@touchmark/client";
import { type UnitRecall, verifyAuthenticity } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { publicUnits, type Remedy, recallFunds, recalls, remedyOffers, units } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { unitField, unitFields, wherePrivate } from "../fields/units.ts";
import { documentDigest } from "../files/documents.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import { onlyChoice } from "../records/related.ts";
import { readWarnings } from "../records/warnings.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Values } from "../runtime/field.ts";
import { suggest } from "../runtime/task.ts";
import { termsDigest } from "../runtime/terms.ts";
import { OWN_RECALL } from "./recalls.ts";

/** For example "a refund of 12.00 EUR". */
export async function describeRemedy(client: TaskClient, remedy: Remedy): Promise<string> {
  if (remedy.kind === "repair") return "a repair";
  if (remedy.kind === "refund") return `a refund of ${await client.money(remedy.amount, remedy.currency)}`;
  return `the replacement ${(await client.get(publicUnits, remedy.unit))?.serial}`;
}

async function refundOf(client: TaskClient, recall: Id<"rcll">): Promise<Remedy | undefined> {
  const fund = await client.get(recallFunds, recall);
  return fund && { kind: "refund", currency: fund.currency, amount: fund.perUnit };
}

export const offerRemedy = task({
  name: "service.recall.offer",
  operations: ["recall.offerRemedy"],
  audience: ["certifier", "designer", "maker", "supplier"],
  title: "Offer a remedy",
  summary: "Offer the owner of a recalled unit a repair, a replacement or a refund",
  examples: ['"May crack in frost" HOSE-CLAMP-2 --repair repair.pdf --as sue'],
  input: {
    recall: OWN_RECALL,
    ...unitFields({ label: "Recalled unit" }),
    repair: field.file("Repair report", "Offers a repair. Only the report's digest is recorded").optional(),
    replacement: unitField({
      label: "Replacement unit",
      hint: "Offers a unit of yours, which the owner will own",
    }).optional(),
    refund: field.flag(
      "Refund",
      "Offers a refund, and adds its amount to the fund. Use it for a unit that the fund does not cover",
    ),
    expires: field.deadline("Expires", "How long the owner has to accept").default("90d"),
  },
  async execute(client, { recall, unit, repair, replacement, refund, expires }, run) {
    if ([repair, replacement, refund].filter(Boolean).length !== 1)
      throw new InputError("name one remedy", "Offer a repair, a replacement or a refund.");
    await run.submitOnly(async () => {
      const remedy: Remedy | undefined = repair
        ? { kind: "repair", report: await documentDigest(repair) }
        : replacement
          ? { kind: "replacement", unit: replacement }
          : await refundOf(client, recall);
      if (remedy === undefined)
        throw new InputError("the recall has no open fund", "Fund refunds first.", "REMEDY_NOT_OFFERED", {
          fix: suggest("service.recall.fund", idToText("rcll", recall)),
        });
      const title = `Offer ${await describeRemedy(client, remedy)}`;
      const notes = remedy.kind === "refund" ? ["This amount moves from your balance to the fund now."] : [];
      if (remedy.kind !== "repair") await client.confirm({ title, lines: [], notes });
      return op("recall.offerRemedy", { recall, unit, remedy, until: client.after(expires) });
    });
  },
  report({ input, shown }) {
    const remedy = input.repair ? "repair" : input.replacement ? "replacement" : "refund";
    return {
      message: `Offered a ${remedy} for ${shown.unit}.`,
      next: [
        { ...suggest("service.recall.accept", idToText("unit", input.unit), { remedy }), by: "the owner" },
      ],
    };
  },
});

/** The remedies that the unit's owner can accept now. An offered one comes first. */
export async function availableRemedies(
  client: TaskClient,
  {
    id: recall,
    unit,
    isInPart,
    remedy,
  }: Pick<UnitRecall, "id" | "unit" | "isInPart"> & { readonly remedy: unknown },
): Promise<readonly Remedy[]> {
  if (isInPart || remedy !== undefined) return [];
  const [offer, refund, full] = await Promise.all([
    client.get(remedyOffers, { recall, unit }),
    refundOf(client, recall),
    client.require(units, unit),
  ]);
  const offered = offer !== undefined && offer.until > client.now() ? offer.remedy : undefined;
  // RC-9 also depends on the job and on the recall's source, which an owner may not read. The ledger checks those.
  const isDue = offered?.kind === "refund" || full.royalty === "PAID";
  return [
    ...(offered === undefined || offered.kind === "refund" ? [] : [offered]),
    ...(refund !== undefined && isDue ? [refund] : []),
  ];
}

async function hasRemedy(client: TaskClient, unit: Id<"unit">): Promise<boolean> {
  // One request rules out most units, whose passports would each need many proofs.
  const warnings = await readWarnings(client.api, [idToText("unit", unit)]);
  if (!warnings.some((it) => it.kind === "recalled")) return false;
  for (const it of (await verifyAuthenticity(client.light, { unit })).recalls)
    if ((await availableRemedies(client, it)).length > 0) return true;
  return false;
}

const CHOICE_FIELDS = {
  ...unitFields({
    where: wherePrivate(
      (it, { client, isMe }, id) => (it.parent !== undefined || isMe(it.owner)) && hasRemedy(client, id),
    ),
  }),
  remedy: field
    .choice("Remedy", "The remedy, if you have a choice", ["repair", "replacement", "refund"])
    .optional(),
  recall: field.record(recalls, { hint: "The recall, if the unit has several" }).optional(),
};

type RemedyChoice = Values<typeof CHOICE_FIELDS>;

async function noRemedyError(
  client: TaskClient,
  serial: string,
  own: readonly UnitRecall[],
  kind: RemedyChoice["remedy"],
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
  const issuer = await participantName(client, waiting.record.issuer);
  if (kind !== undefined && kind !== "refund")
    return unavailable("there is no open offer of one", `Ask ${issuer} to offer one.`);
  // The ledger deletes an empty or expired fund, so the client cannot distinguish these cases.
  if ((await client.get(recallFunds, waiting.id)) === undefined)
    return unavailable(
      "the recall's refund fund is used up, has expired or was never opened",
      `Ask ${issuer} to fund more refunds, or to offer a repair or a replacement.`,
    );
  return unavailable(
    "the fund covers only paid units that were in the recall's source when it opened",
    `Ask ${issuer} to offer a remedy for this unit.`,
  );
}

async function chooseRemedy(
  client: TaskClient,
  { unit, recall, remedy: kind }: RemedyChoice,
  serial: string,
) {
  const { recalls: found } = await verifyAuthenticity(client.light, { unit });
  const own = found.filter((it) => !it.isInPart && equalBytes(it.id, recall ?? it.id));
  const choices: { readonly recall: Id<"rcll">; readonly remedy: Remedy }[] = [];
  // RC-9: a refund does not wait for the mark, so the owner can name a recall that the passport lacks.
  const named = recall !== undefined &&
    own.length === 0 && [{ id: recall, unit, isInPart: false, remedy: undefined }];
  for (const it of named || own)
    for (const remedy of await availableRemedies(client, it))
      if (remedy.kind === (kind ?? remedy.kind)) choices.push({ recall: it.id, remedy });
  const only = onlyChoice(
    choices,
    { plural: "remedies", by: "its recall or kind" },
    (it) => `recall ${shortId("rcll", it.recall)}, remedy ${it.remedy.kind}`,
  );
  if (only === undefined) throw await noRemedyError(client, serial, own, kind);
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
  input: CHOICE_FIELDS,
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { serial } = await client.require(units, input.unit);
      const { recall, remedy } = await chooseRemedy(client, input, serial);
      const offer =
        remedy.kind === "replacement"
          ? await client.get(remedyOffers, { recall, unit: input.unit })
          : undefined;
      const partChanges = offer?.partChanges;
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
