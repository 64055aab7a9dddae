/** Records and events in plain words. */

import { ignoreDenial } from "@touchmark/client";
import { entityOfId, formatMeasurement } from "@touchmark/client/text";
import { type Id, toDigest, toId, toJson } from "@touchmark/core";
import {
  accreditations,
  audits,
  batches,
  certificates,
  isCurrencyCode,
  lots,
  programmes,
  publicLots,
  registry,
  standards,
} from "@touchmark/state";
import { participantName } from "../records/names.ts";
import { recordName } from "../records/record-names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { readRecordDetails } from "./record-details.ts";

const TITLE_PREFIXES: Readonly<Record<string, string>> = {
  inv: "Invoice for",
  job: "Job for",
  ordr: "Order for",
  prog: "Programme for",
};

async function lotTitle(client: TaskClient, id: Id<"lot">): Promise<string | undefined> {
  const stock = await client.get(lots, id).catch(ignoreDenial);
  const batch = await client.get(batches, stock?.batch ?? id);
  const size = stock && formatMeasurement(stock.registered, stock.unit);
  const number = batch && (batch.number || "without a number");
  if (number)
    return stock?.parents.length ? `Lot of batch ${number} (originally ${size})` : `Batch ${number}`;
  const lot = stock ?? (await client.get(publicLots, id));
  return lot && `Lot of ${size ? `${size} ` : ""}${lot.class}`;
}

async function readTitle(client: TaskClient, text: string): Promise<string | undefined> {
  const parsed = entityOfId(text);
  if (parsed === undefined) return isCurrencyCode(text) ? text : undefined;
  const { kind, id, entity } = parsed;
  const codeOf = async (it: { readonly standard: Id<"stnd"> }) =>
    (await client.require(standards, it.standard)).code;
  if (kind === "lot") return await lotTitle(client, toId("lot", id));
  if (kind === "cert")
    return `${await codeOf(await client.require(certificates, toId("cert", id)))} certificate`;
  if (kind === "audt") {
    const { programme } = await client.require(audits, toId("audt", id));
    return `Audit of ${(await client.require(programmes, programme)).class}`;
  }
  if (kind === "accr") {
    const record = await client.require(accreditations, toId("accr", id));
    return `${await participantName(client, record.holder)}, ${record.office} for ${await codeOf(record)}`;
  }
  const whole = await client.get(entity, id).catch(ignoreDenial);
  const record = whole ?? (await readRecordDetails(client, text))?.json;
  const name = record === undefined ? undefined : await recordName(client, kind, id, record);
  return name && `${TITLE_PREFIXES[kind] ?? ""} ${name}`.trim();
}

/** A proven title such as "Batch W52", which need not be unique. Undefined if the record has none or is private. */
export function recordTitle(client: TaskClient, id: string): Promise<string | undefined> {
  return readTitle(client, id).catch(ignoreDenial);
}

/** The events whose names are unclear as they are. */
const EVENT_TITLES: Readonly<Record<string, string>> = {
  "job.inspected": "Unit inspected",
  "job.produced": "Output recorded",
  "lot.consumed": "Used in production",
  "lot.lost": "Written off",
  "lot.movedInto": "Moved to another lot",
  "lot.quarantined": "Put in quarantine",
  "lot.quarantineEnded": "Released from quarantine",
  "lot.released": "Reservation ended",
  "lot.rescinded": "Transfer cancelled",
  "lot.reserved": "Reserved for a job",
  "machine.rescinded": "Transfer cancelled",
  "machine.rotated": "Key replaced",
  "order.settled": "Order completed",
  "programme.applied": "Application submitted",
  "proposal.voted": "Vote cast",
  "purchase.created": "Purchase order placed",
  "purchase.proposed": "Change proposed",
  "purchase.received": "Goods received",
  "recall.marked": "Affected by a recall or a warning",
  "rfq.committed": "Sealed bid placed",
  "rfq.quoted": "Bid placed",
  "seal.bound": "Seal attached",
  "seal.proven": "Seal scanned",
  "shipment.breached": "Transport limit exceeded",
  "shipment.itemReceived": "Item checked",
  "unit.conceded": "Deviation accepted",
  "unit.noted": "Note added",
  "unit.paid": "Royalties paid",
  "unit.rescinded": "Transfer cancelled",
};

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
const QUANTITY_FIELDS = ["quantity", "accepted", "missing", "damaged", "rejected"];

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
    return `${formatMeasurement(value, unit)}${name === "quantity" ? totalSuffix : ` ${name}`}`;
  });
}

/** An event has only the digest of its reason. The event is still shown if the text is not available. */
async function reasonOf(client: TaskClient, { by, reason }: Readonly<Record<string, unknown>>) {
  if (!(by instanceof Uint8Array && reason instanceof Uint8Array)) return undefined;
  const { readPublicNote } = await import("../files/fetch-file.ts");
  const text = await readPublicNote(client, toId("acct", by), toDigest(reason)).catch(() => undefined);
  return text && `reason: "${text}"`;
}

/** For example "Lot offered" and "to mia (5kg)". */
export async function describeEvent(client: TaskClient, event: { readonly kind: string }) {
  const fields: Readonly<Record<string, unknown>> = Object(toJson(registry.eventSchema, event));
  const parties: string[] = [];
  for (const [name, word] of Object.entries(PARTY_WORDS)) {
    const party = entityOfId(`${fields[name]}`);
    if (party?.kind === "acct")
      parties.push(`${word} ${await participantName(client, toId("acct", party.id))}`);
  }
  const { amount, currency, verdict, status } = fields;
  const details = [
    ...(await quantitiesOf(client, fields)),
    typeof amount === "number" && typeof currency === "string" && (await client.money(amount, currency)),
    typeof verdict === "string" && wordsOf(verdict),
    typeof status === "string" && wordsOf(status),
    await reasonOf(client, event),
  ].filter(Boolean);
  return {
    title: EVENT_TITLES[event.kind] ?? wordsOf(event.kind).replace(/^./, (it) => it.toUpperCase()),
    details: [...parties, ...(details.length > 0 ? [`(${details.join(", ")})`] : [])].join(" "),
  };
}
