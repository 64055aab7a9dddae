/** Finds standards, units, lots and seals by their public records. */

import { InputError, ignoreDenial } from "@touchmark/client";
import {
  type BatchSubject,
  batchSubjectIn,
  findBatchByGtin,
  followDigitalLink,
  NodePassportSource,
  tokenInGs1Data,
  UnitNotLinked,
} from "@touchmark/client/light";
import { digitalLinkIn, parseGtinReference } from "@touchmark/client/text";
import { equalBytes, type Id, idFromText, idToText, isRejection, utf8Length } from "@touchmark/core";
import {
  DELIVERY_REFERENCE_BYTES_MAX,
  deliveryIndexes,
  type Entity,
  lots,
  outsideDeliveries,
  type PublicLot,
  type PublicSeal,
  type PublicUnit,
  publicLots,
  publicSeals,
  publicUnits,
  SERIAL_BYTES_MAX,
  standardCodes,
  standards,
  type UnitDetails,
  unitDetails,
  unitOfPiece,
  unitSerials,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { suggest } from "../runtime/task.ts";
import {
  type Found,
  isIdPrefix,
  type Preference,
  participantName,
  resolve,
  unlessNotFound,
} from "./names.ts";
import { findSerials } from "./serial-lookup.ts";

const CODE_BYTES_MAX = 32;

/** A code refers to the standard's latest edition. */
export async function resolveStandard(client: TaskClient, text: string) {
  const isCode = text !== "" && utf8Length(text) <= CODE_BYTES_MAX;
  const id = isCode ? await client.get(standardCodes, text) : undefined;
  return id === undefined
    ? await resolve(client, standards, text)
    : { id, record: await client.require(standards, id) };
}

export interface UnitPreference extends Preference<"unit", PublicUnit> {
  /** A serial number is unique per maker only. With the maker, the ledger proves which unit it is. */
  readonly maker?: Id<"acct"> | undefined;
}

const UNIT_NOUN = { noun: "unit", path: "units", idKind: "unit" } as const;

/** The public records of units, with the noun that messages use. */
export const namedUnits: Entity<Id<"unit">, PublicUnit> = { ...publicUnits, ...UNIT_NOUN };

/** Like `namedUnits`, for a caller that is a party to the unit. */
export const detailedUnits: Entity<Id<"unit">, UnitDetails> = { ...unitDetails, ...UNIT_NOUN };

/** U-2: a pass or a concession repeats this number. Undefined if a restricted passport hides it from the caller. */
export async function partChangesOf(client: TaskClient, unit: Id<"unit">): Promise<number | undefined> {
  const details = await getIfReadable(client, unitDetails, unit);
  return details && (details.partChanges ?? 0);
}

function needsFullId(noun: string) {
  return (error: unknown): never => {
    if (!(error instanceof InputError) || error.code !== "NOT_FOUND") throw error;
    const advice = `${error.advice}\nIf the node restricts reading, another participant's ${noun} needs its full id.`;
    throw new InputError(error.message, advice, error.code, { fix: error.fix });
  };
}

/** The piece or batch that a scanned label names. Undefined for any other text. */
export async function resolveBatchLabel(
  { api, light }: TaskClient,
  text: string,
): Promise<BatchSubject | undefined> {
  const link = digitalLinkIn(text);
  return link ? await findBatchByGtin(new NodePassportSource(api, light), link) : batchSubjectIn(text);
}

/** Replaces a Digital Link or a piece's label with the id of its unit. Any other text is returned unchanged. */
async function replaceLabel(client: TaskClient, text: string): Promise<string> {
  const label = await resolveBatchLabel(client, text);
  if (label !== undefined && "piece" in label) {
    const id = unitOfPiece(client.hasher, label.piece);
    if (await client.get(publicUnits, id)) return idToText("unit", id);
    throw new InputError(
      "this piece is not a unit",
      "The owner of its lot must convert it to a unit first.",
      "WRONG_STATUS",
    );
  }
  const link = /^https?:\/\//.test(text) && digitalLinkIn(text);
  if (!link) return tokenInGs1Data(text) ?? text;
  const unit = await followDigitalLink(client.light.chain, client, link).catch((error: unknown) => {
    if (!(error instanceof UnitNotLinked)) throw error;
    const notices = error.product?.recalls.map(
      (it) => `${it.issuer} has recalled some units of this design (${it.reason}).`,
    );
    throw new InputError(error.message, [error.advice, ...(notices ?? [])].join(" "), error.code);
  });
  return idToText("unit", unit);
}

/** Says what to do if the serial number is that of a piece. */
async function refusePiece(client: TaskClient, text: string): Promise<void> {
  const piece = (await findSerials(client, text)).items.find((it) => it.position !== undefined);
  if (piece === undefined) return;
  if (piece.status !== "IN_STOCK") {
    throw new InputError(
      `${text} is not in your available stock`,
      "Look it up to see where it is.",
      "NOT_FOUND",
      { fix: suggest("production.serial.show", text) },
    );
  }
  throw new InputError(
    `${text} is recorded only with its batch`,
    "Give it a record of its own first. Its label stays valid.",
    "NOT_FOUND",
    { fix: suggest("production.lot.convert", piece.record, { serials: piece.serial }) },
  );
}

/** Finds a unit by id, id prefix, serial number or GTIN. In members mode, only a party can do without the full id. */
export async function resolveUnit(
  client: TaskClient,
  text: string,
  { maker, ...preference }: UnitPreference = {},
): Promise<Found<"unit", PublicUnit>> {
  if (maker === undefined) {
    return await resolve(client, namedUnits, await replaceLabel(client, text), preference).catch(
      async (error: unknown) => {
        if (error instanceof InputError && error.code === "NOT_FOUND") await refusePiece(client, text);
        return needsFullId("unit")(error);
      },
    );
  }
  const label = idFromText("unit", text);
  if (!isRejection(label)) {
    const record = await client.get(namedUnits, label);
    if (record !== undefined && equalBytes(record.maker, maker)) return { id: label, record };
  }
  const isSerial = text !== "" && utf8Length(text) <= SERIAL_BYTES_MAX;
  const id = isSerial
    ? await client.get(unitSerials, { maker, serial: text }).catch(ignoreDenial)
    : undefined;
  if (id !== undefined) return { id, record: await client.require(namedUnits, id) };
  throw new InputError(
    `${await participantName(client, maker)} has made no unit with the serial number ${JSON.stringify(text)}`,
    "Check the spelling and the case. If the node restricts reading, another participant's unit needs the id on its label.",
    "NOT_FOUND",
  );
}

/** The public records of lots, with the noun that messages use. */
export const namedLots: Entity<Id<"lot">, PublicLot> = {
  ...publicLots,
  noun: "lot",
  path: "lots",
  idKind: "lot",
};

/** Finds a lot by its public record, as a certifier must: it may not read who owns the lot. */
export async function resolveAnyLot(
  client: TaskClient,
  text: string,
  preference?: Preference<"lot", PublicLot>,
): Promise<Found<"lot", PublicLot>> {
  return await resolve(client, namedLots, text, preference).catch(needsFullId("lot"));
}

/** Like `resolveAnyLot`, but a name means the caller's own lots first. Only their private records name their batch. */
export async function resolveOwnOrAnyLot(
  client: TaskClient,
  text: string,
  preference: Pick<Preference<"lot", PublicLot>, "batchesOf"> = {},
): Promise<{ readonly id: Id<"lot"> }> {
  const isName = !isIdPrefix("lot", text) && parseGtinReference(text) === undefined;
  const me = isName ? await client.me().catch(() => undefined) : undefined;
  const own = me && resolve(client, lots, text, { ...preference, where: (it) => equalBytes(it.owner, me) });
  return (await own?.catch(unlessNotFound)) ?? (await resolveAnyLot(client, text, preference));
}

/** The public records of seals, with the noun that messages use. */
export const namedSeals: Entity<Id<"seal">, PublicSeal> = {
  ...publicSeals,
  noun: "seal",
  path: "seals",
  idKind: "seal",
};

/** Finds a seal by id or id prefix, without a key. */
export function resolveSeal(client: TaskClient, text: string): Promise<Found<"seal", PublicSeal>> {
  return resolve(client, namedSeals, text);
}

/** The caller's delivery to an outside customer, by the number of its delivery note. */
export async function findOutsideDelivery(client: TaskClient, reference: string) {
  const company = await client.me().catch(() => undefined);
  if (company === undefined || reference === "" || utf8Length(reference) > DELIVERY_REFERENCE_BYTES_MAX) {
    return undefined;
  }
  const index = await client.get(deliveryIndexes, { company, reference }).catch(ignoreDenial);
  return index === undefined ? undefined : await client.get(outsideDeliveries, { company, index });
}
