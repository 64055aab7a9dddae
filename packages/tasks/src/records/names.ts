/** Finds records by name or id prefix. The node only suggests candidates, and the client proves them. */

import { NAME_CHARACTERS_MAX, searchNames } from "@touchmark/api";
import { InputError, ignoreDenial } from "@touchmark/client";
import { findLotByGtin, findUnitByGtin, provenName } from "@touchmark/client/light";
import {
  formatDate,
  formatQuantity,
  formatTimestamp,
  parseGtinReference,
  shortId,
} from "@touchmark/client/text";
import {
  fromBech32m,
  type Id,
  type IdKind,
  idFromText,
  isRejection,
  propertiesOf,
  toId,
} from "@touchmark/core";
import {
  batches,
  designs,
  designVersions,
  type Entity,
  isRecordOf,
  lots,
  nameKey,
  orders,
  participantNames,
  participants,
  receivables,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { nounOf } from "../runtime/ids.ts";
import { ignoreForbidden } from "../runtime/ledger-reads.ts";
import { provenBatchesOf } from "./batch-identity.ts";
import { isNamed, isNamedKind, recordName } from "./record-names.ts";

export interface Found<Kind extends IdKind, V> {
  readonly id: Id<Kind>;
  readonly record: V;
}

export interface Preference<Kind extends IdKind, V> {
  /** Chooses among the records that match a name. It does not apply to an id or an id prefix. */
  readonly where?: (record: V, id: Id<Kind>) => boolean | Promise<boolean>;
  /** Describes `where` in an error, for example "that waits for your acceptance". */
  readonly that?: string;
  /** Gives the lots of one batch the same text. If a name matches only one batch, its oldest lot is the result. */
  readonly batchesOf?: (client: TaskClient, ids: readonly Id<"lot">[]) => Promise<readonly string[]>;
}

/** Shorter prefixes match too many ids for a node's claim of uniqueness to mean anything. */
const PREFIX_CHARACTERS_MIN = 4;
const CHOICES_SHOWN_MAX = 10;

function missingRecordError(kind: IdKind, text: string, noun: string, path: string): InputError {
  const message = `no ${noun} matches ${JSON.stringify(text)}`;
  const isDesign = kind === "vers" || kind === "dsgn";
  const remedy = isDesign
    ? "search the catalogue. A part of another company must be shared with you, and is written COMPANY/NUMBER@REVISION"
    : `list the ${path}`;
  const fix = isDesign ? { task: "design.search", record: text } : undefined;
  return new InputError(message, `Check the spelling, or ${remedy}.`, "NOT_FOUND", { fix });
}

/** Finds the record that a full id, a unique id prefix or a name refers to. */
export async function resolve<Kind extends IdKind, V>(
  client: TaskClient,
  entity: Entity<Id<Kind>, V>,
  text: string,
  { where, that, batchesOf = provenBatchesOf }: Preference<Kind, V> = {},
): Promise<Found<Kind, V>> {
  const kind = kindOf(entity);
  const exact = idFromText(kind, text);
  if (!isRejection(exact)) return { id: exact, record: await client.require(entity, exact) };
  if (!isRejection(fromBech32m(text))) {
    throw new InputError(
      `${text} is not the id of a ${nounOf(entity)}`,
      `Expected an id that starts with ${kind}1.`,
    );
  }

  const labelled = await findByGtin(client, kind, text);
  if (labelled !== undefined) return { id: labelled, record: await client.require(entity, labelled) };

  const isPrefix = isIdPrefix(kind, text);
  const matches = await candidates(client, entity, text);
  let fitting: Found<Kind, V>[] = [];
  for (const match of matches) {
    if (isPrefix || ((await where?.(match.record, match.id)) ?? true)) fitting.push(match);
  }

  const isByBatch = kind === "lot" && !isPrefix;
  if (isByBatch && fitting.length > 1) {
    const live = await preferUnreversed(client, fitting);
    const keys = await batchesOf(
      client,
      live.map((it) => toId("lot", it.id)),
    );
    // The newest lot comes first, so each batch keeps its oldest.
    fitting = [...new Map(live.map((it, at) => [keys[at], it])).values()];
  }

  const [only] = fitting;
  if (only !== undefined && fitting.length === 1) return only;

  const name = JSON.stringify(text);
  if (only !== undefined) {
    throw new InputError(
      `${name} matches ${fitting.length} ${isByBatch ? "batches" : entity.path}`,
      `Use one of these ids instead:\n${await listChoices(client, entity, fitting)}`,
      "AMBIGUOUS",
    );
  }
  if (matches.length === 0) throw missingRecordError(kind, text, nounOf(entity), entity.path);

  const wanted = that === undefined ? nounOf(entity) : `${nounOf(entity)} ${that}`;
  throw new InputError(
    `no ${wanted} matches ${name}`,
    `These match the name, but do not fit this task:\n${await listChoices(client, entity, matches)}`,
    "NOT_FOUND",
  );
}

/** A reversal frees its batch's number (CO-6), which then means the new batch. */
export async function preferUnreversed<T extends { readonly id: Uint8Array }>(
  client: TaskClient,
  found: T[],
): Promise<T[]> {
  const live: T[] = [];
  for (const match of found) {
    const id = toId("lot", match.id);
    const batch = (await client.get(lots, id).catch(ignoreDenial))?.batch ?? id;
    if ((await client.get(batches, batch))?.isReversed !== true) live.push(match);
  }
  return live.length > 0 ? live : found;
}

/** A GTIN never falls back to a name, because any maker can choose a serial number that looks like one. */
async function findByGtin<Kind extends IdKind>(
  client: TaskClient,
  kind: Kind,
  text: string,
): Promise<Id<Kind> | undefined> {
  const reference = kind === "unit" || kind === "lot" ? parseGtinReference(text) : undefined;
  if (reference === undefined) return undefined;
  const { gtin, number } = reference;
  const id =
    kind === "unit"
      ? await findUnitByGtin(client, { gtin, serial: number })
      : await findLotByGtin(client, { gtin, batch: number });
  if (id !== undefined) return toId(kind, id);
  throw new InputError(
    `no ${kind} has the GTIN ${gtin} with the ${kind === "unit" ? "serial" : "batch"} number ${JSON.stringify(number)}`,
    "Check the spelling and the case.",
    "NOT_FOUND",
    { fix: { task: "unit.gtin.show", record: gtin } },
  );
}

/** Finds a participant. The ledger proves that a name belongs to only one. */
export async function resolveParticipant(client: TaskClient, text: string): Promise<Id<"acct">> {
  if (isIdPrefix("acct", text) || !isRejection(fromBech32m(text))) {
    return (await resolve(client, participants, text)).id;
  }

  const alias = await client.options.alias?.(text);
  if (alias !== undefined) return alias;

  const holders = await client.get(participantNames, nameKey(client.light.chain, text));
  if (holders?.count === 1) return holders.first;

  const name = JSON.stringify(text);
  if (holders === undefined) {
    throw new InputError(
      `no verified participant is named ${name}`,
      "Check the spelling, or ask the participant for its id.",
      "NOT_FOUND",
    );
  }
  const choices = await listChoices(client, participants, await candidates(client, participants, text));
  throw new InputError(
    `${holders.count} participants are named ${name}`,
    `Ask the one that you mean for its id:\n${choices}`,
    "AMBIGUOUS",
  );
}

/** A participant's name for display. The short id follows a name that is shared, or that could imitate another. */
export async function participantName(client: TaskClient, id: Id<"acct">): Promise<string> {
  const { staffName } = client.options;
  // Only a managed account lacks a record, so an unproven name cannot replace a participant's.
  const name =
    staffName && (await client.get(participants, id)) === undefined ? await staffName(id) : undefined;
  return name ?? (await provenName(client.light.chain, (space, key) => client.get(space, key), id));
}

export function kindOf<Kind extends IdKind, V>(entity: Entity<Id<Kind>, V>): Kind;
export function kindOf(entity: Entity): IdKind {
  if (entity.idKind === undefined) throw new Error(`${entity.name} is not keyed by id`);
  return entity.idKind;
}

export function isIdPrefix(kind: IdKind, text: string): boolean {
  return new RegExp(`^${kind}1[02-9ac-hj-np-z]{${PREFIX_CHARACTERS_MIN},}$`).test(text);
}

/** The records that match, without those that the caller may not read. */
export async function candidates<Kind extends IdKind, V>(
  client: TaskClient,
  entity: Entity<Id<Kind>, V>,
  text: string,
): Promise<readonly Found<Kind, V>[]> {
  const kind = kindOf(entity);
  const found: Found<Kind, V>[] = [];
  for (const idText of new Set(await suggestions(client, kind, text))) {
    const id = idFromText(kind, idText);
    if (isRejection(id) || (isIdPrefix(kind, text) && !idText.startsWith(text))) continue;
    const record = await client.get(entity, id).catch(ignoreForbidden);
    if (record === undefined) continue;
    const isNameChecked = isNamedKind(kind) && !idText.startsWith(text);
    if (!isNameChecked || (await isNamed(client, kind, id, record, text))) found.push({ id, record });
  }
  return found;
}

async function suggestions(client: TaskClient, kind: IdKind, text: string): Promise<readonly string[]> {
  if (text === "" || text.length > NAME_CHARACTERS_MAX) return [];
  // The node returns the caller's records first. A caller without a registered key has none.
  const party = await client.me().catch(() => undefined);
  const { items } = await client.api.call(searchNames, { kind, q: text, party, signal: client.signal });
  return items.map((it) => it.id);
}

/** Fields that tell records with the same name apart. */
const PARTY_FIELDS = ["owner", "author", "buyer", "maker", "funder", "claimant", "grantee"] as const;

async function listChoices<Kind extends IdKind, V>(
  client: TaskClient,
  entity: Entity<Id<Kind>, V>,
  choices: readonly Found<Kind, V>[],
): Promise<string> {
  const lines: string[] = [];
  for (const { id, record } of choices.slice(0, CHOICES_SHOWN_MAX)) {
    const fields = propertiesOf(record);
    const parts = [shortId(kindOf(entity), id)];
    if (typeof fields["status"] === "string") parts.push(fields["status"]);
    const { left, unit } = fields;
    if (typeof left === "number" && typeof unit === "string") parts.push(formatQuantity(left, unit));
    const terms = isRecordOf(orders, entity.idKind, record) ? record.terms : undefined;
    const parties: typeof fields = terms ? { ...fields, buyer: terms.buyer, maker: terms.maker } : fields;
    for (const field of PARTY_FIELDS) {
      const party = parties[field];
      if (party instanceof Uint8Array) {
        parts.push(`${field} ${await participantName(client, toId("acct", party))}`);
      }
    }
    if (entity.idKind === "vers") parts.push(...(await describeVersion(client, toId("vers", id))));
    if (entity.idKind === "lot") parts.push(...(await describeBatch(client, toId("lot", id))));
    if (entity.idKind === "rcv") parts.push(...(await describeReceivable(client, toId("rcv", id))));
    lines.push(`  ${parts.join("  ")}`);
  }
  return lines.join("\n");
}

/** Batches with one number differ in their part, their maker or the day of their first delivery. */
async function describeBatch(client: TaskClient, id: Id<"lot">): Promise<readonly string[]> {
  const first = (await client.get(lots, id).catch(ignoreDenial))?.batch ?? id;
  const batch = await client.get(batches, first);
  if (batch === undefined) return [];
  const verb = batch.origin === "imported" ? "received from outside" : "made";
  const day = formatDate(batch.madeOn);
  const part = (await recordName(client, "vers", batch.version, undefined)) ?? shortId("vers", batch.version);
  return [part, `${verb} by ${await participantName(client, batch.maker)} on ${day}`];
}

async function describeReceivable(client: TaskClient, id: Id<"rcv">): Promise<readonly string[]> {
  const { amount, currency, holder, offer } = await client.require(receivables, id);
  const money = (value: number) => client.money(value, currency);
  const parts = [`face value ${await money(amount)}`, `holder ${await participantName(client, holder)}`];
  if (offer === undefined || client.now() > offer.until) return parts;
  if (offer.repayment !== undefined) return [...parts, `pledge for a loan of ${await money(offer.price)}`];
  return [...parts, offer.price === 0 ? "transfer" : `sale for ${await money(offer.price)}`];
}

async function describeVersion(client: TaskClient, id: Id<"vers">): Promise<readonly string[]> {
  const { design, price, currency, claimedAt } = await client.require(designVersions, id);
  const { owner: ownerId } = await client.require(designs, design);
  const owner = await participantName(client, ownerId);
  const published = formatTimestamp(claimedAt);
  return [`by ${owner}`, `royalty ${await client.money(price, currency)}`, `published ${published}`];
}

/** For `catch`. Other errors, such as an ambiguous name, are thrown again. */
export function unlessNotFound(error: unknown): undefined {
  if (error instanceof InputError && error.code === "NOT_FOUND") return undefined;
  throw error;
}

/** Uses the fallback if the first lookup finds nothing. If that fails too, the first error is thrown. */
export async function preferring<T>(first: Promise<T>, fallback: () => Promise<T>): Promise<T> {
  try {
    return await first;
  } catch (error) {
    if (!(error instanceof InputError && error.code === "NOT_FOUND")) throw error;
    return await fallback().catch(() => Promise.reject(error));
  }
}

/** Like `resolve`. Among records with one name it prefers those that pass `where`, but it accepts any. */
export function resolvePreferred<Kind extends IdKind, V>(
  client: TaskClient,
  entity: Entity<Id<Kind>, V>,
  text: string,
  where: (record: V) => boolean,
): Promise<Found<Kind, V>> {
  return preferring(resolve(client, entity, text, { where }), () => resolve(client, entity, text));
}
