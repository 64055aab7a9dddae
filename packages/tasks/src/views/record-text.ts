/** Records and events in plain words. */

import { ignoreDenial } from "@touchmark/client";
import { entityOfId, formatQuantity } from "@touchmark/client/text";
import { propertiesOf, toDigest, toId, toJson } from "@touchmark/core";
import { isCurrencyCode, type Named, publicLots, registry } from "@touchmark/state";
import { DOMAINS, declared } from "../domains.ts";
import { participantName } from "../records/names.ts";
import { recordName } from "../records/record-names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { shortIdText } from "../runtime/ids.ts";
import { readRecordDetails } from "./record-details.ts";

async function readTitle(client: TaskClient, text: string): Promise<string | undefined> {
  const parsed = entityOfId(text);
  if (parsed === undefined) return isCurrencyCode(text) ? text : undefined;
  const { kind, id, entity } = parsed;
  const { title, titlePrefix = "" } = declared((it) => it.records?.[kind]) ?? {};
  if (title !== undefined) return await title(client, id);
  const whole = await client.get(entity, id).catch(ignoreDenial);
  const record = whole ?? (await readRecordDetails(client, text))?.json;
  const name = record === undefined ? undefined : await recordName(client, kind, id, record);
  return name && `${titlePrefix} ${name}`.trim();
}

/** A proven title such as "Batch W52", which need not be unique. Undefined if the record has none or is private. */
export function recordTitle(client: TaskClient, id: string): Promise<string | undefined> {
  return readTitle(client, id).catch(ignoreDenial);
}

/** The word before a participant, by the event's field. */
const PARTY_WORDS = {
  by: "by",
  issuer: "by",
  auditor: "by",
  certifier: "by",
  inspector: "by",
  from: "from",
  to: "to",
  carrier: "to",
};
const QUANTITY_FIELDS = ["quantity", "recorded", "accepted", "missing", "damaged", "rejected"];

function wordsOf(identifier: string): string {
  return identifier
    .replaceAll(/([a-z])([A-Z])/g, "$1 $2")
    .replaceAll(/[._]/g, " ")
    .toLowerCase()
    .replaceAll(/\b(gtin|rfq)\b/g, (it) => it.toUpperCase());
}

async function quantitiesOf(client: TaskClient, fields: Readonly<Record<string, unknown>>) {
  if (typeof fields["quantity"] !== "number") return [];
  const lot = entityOfId(`${fields["lot"]}`);
  const unit = fields["unit"] ?? (lot && (await client.get(publicLots, toId("lot", lot.id)))?.unit);
  const totalSuffix = "missing" in fields && "sender" in fields ? " sent" : "";
  return QUANTITY_FIELDS.flatMap((name) => {
    const value = fields[name];
    if (typeof value !== "number" || value === 0 || typeof unit !== "string") return [];
    return `${formatQuantity(value, unit)}${name === "quantity" ? totalSuffix : ` ${name}`}`;
  });
}

/** Corrections and changes to stock state their reason. Other events have its digest, and are still shown without the text. */
async function reasonOf(client: TaskClient, { by, owner, reason }: Readonly<Record<string, unknown>>) {
  if ((by ?? owner) instanceof Uint8Array && typeof reason === "string") return `reason: "${reason}"`;
  if (!(by instanceof Uint8Array && reason instanceof Uint8Array)) return undefined;
  const { readPublicNote } = await import("../shared/files/fetch-file.ts");
  const text = await readPublicNote(client, toId("acct", by), toDigest(reason)).catch(() => undefined);
  return text && `reason: "${text}"`;
}

/** Names both lots, because the event is also in the histories of other records. */
async function movementOf(client: TaskClient, { lot, into }: Readonly<Record<string, unknown>>) {
  if (typeof lot !== "string" || entityOfId(`${into}`)?.kind !== "lot") return undefined;
  return `from ${(await recordTitle(client, lot)) ?? shortIdText(lot)} into ${shortIdText(`${into}`)}`;
}

async function eventTitle(client: TaskClient, event: Named, of: string | undefined): Promise<string | false> {
  for (const domain of Object.values(DOMAINS)) {
    const title = await domain.eventTitle?.(client, event, of);
    if (title !== undefined) return title;
  }
  return (
    declared((it) => it.events?.[event.kind]) ?? wordsOf(event.kind).replace(/^./, (it) => it.toUpperCase())
  );
}

/** For example "Unit offered" and "to mia". Undefined if the history of `of` has another event that says the same. */
export async function describeEvent(client: TaskClient, event: Named, of: string | undefined) {
  const title = await eventTitle(client, event, of);
  if (title === false) return undefined;

  const fields = propertiesOf(toJson(registry.eventSchema, event));
  const parties: string[] = [];
  for (const [name, word] of Object.entries(PARTY_WORDS)) {
    const party = entityOfId(`${fields[name]}`);
    if (party?.kind === "acct") {
      parties.push(`${word} ${await participantName(client, toId("acct", party.id))}`);
    }
  }

  const { amount, currency, verdict, status } = fields;
  const details = [
    ...(await quantitiesOf(client, fields)),
    await movementOf(client, fields),
    typeof amount === "number" && typeof currency === "string" && (await client.money(amount, currency)),
    typeof verdict === "string" && wordsOf(verdict),
    typeof status === "string" && wordsOf(status),
    await reasonOf(client, event),
  ].filter(Boolean);

  const bracketed = details.length > 0 ? [`(${details.join(", ")})`] : [];
  return { title, details: [...parties, ...bracketed].join(" ") };
}
