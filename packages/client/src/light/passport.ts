/** Reads the passport of a unit, a piece or a batch. Either everything in it is proven, or it shows no product at all. */
import { durationBetween, type Id, MINUTE } from "@touchmark/core";
import type { ReadOptions } from "@touchmark/light";
import {
  CHALLENGE_EVENTS,
  type Keyspace,
  orders,
  publicSeals,
  publicUnits,
  sealSlots,
  units,
} from "@touchmark/state";
import { ApiError, ClientError, isReadDenied } from "../errors.ts";
import {
  type Authenticity,
  type AuthenticitySubject,
  type NodeFailure,
  type PassportSubject,
  type ProvenReader,
  subjectToText,
  verifyAuthenticity,
  verifyBatchItem,
  withUnprovenRecord,
} from "./authenticity.ts";
import { isOutdated, proveKnownVersion } from "./known-version.ts";
import { type Product, type ProductRequest, readProduct } from "./passport-product.ts";
import type { PassportSource } from "./passport-source.ts";
import { proveBatchItem } from "./pieces.ts";
import { unlessRestricted } from "./unit-access.ts";

export interface Passport {
  readonly authenticity: Authenticity;
  /** Undefined if there is no such unit, or if anything failed verification. */
  readonly product: Product | undefined;
  /** Why verification failed, if it did. */
  readonly failure: NodeFailure | undefined;
}

export interface PassportOptions {
  /**
   * Receives the result once the digital thread and the authenticity are verified, before the product's details
   * are read. A detail that fails verification still makes the final result "unverified".
   */
  readonly onResult?: (authenticity: Authenticity) => void;
  /** Also reads what only the unit's parties may see, if the node allows it. Never use it for a public document. */
  readonly asParty?: boolean;
}

/** An older chip challenge no longer shows that the item is present. */
const PRESENCE_AGE_MAX = 5n * MINUTE;

/** A node that fails or lies gives a passport with a `failure`, not an exception. */
export async function readPassport(
  source: PassportSource,
  subject: PassportSubject,
  options: PassportOptions = {},
): Promise<Passport> {
  const { onResult, asParty = false } = options;
  let failure: NodeFailure | undefined;
  const record = (error: unknown): undefined => {
    if (!(error instanceof ClientError || error instanceof ApiError)) throw error;
    if (failure === undefined || isOutdated(error)) failure = error;
  };
  // The check also runs after a failure, because a proven clone is worse than an unproven record.
  const read: ProvenReader["read"] = (space, key, since) =>
    readSince(source, space, key, since).catch((error: unknown) => {
      // Only the parties to a unit and to its order may read these two records.
      const isPrivate = space.number === units.number || space.number === orders.number;
      if (!isPrivate || !isReadDenied(error)) record(error);
      throw error;
    });
  let authenticity: Authenticity;
  let request: Omit<ProductRequest, "asParty"> | undefined;
  if ("piece" in subject || "batch" in subject) {
    const item = await proveBatchItem(source, subject).catch(record);
    if (item !== undefined && !("lot" in item)) return await readPassport(source, { unit: item.id }, options);
    authenticity = await verifyBatchItem({ read }, subject, item);
    request = item && { id: item.id, unit: item.unit, thread: undefined, batchItem: item };
  } else {
    const history = await readHistory(source, subject, asParty).catch(record);
    const viewer = asParty ? source.viewer : undefined;
    authenticity = await verifyAuthenticity({ read, viewer }, history?.subject ?? withoutPresence(subject));
    if (authenticity.unitRecord === undefined && authenticity.reasons.some((it) => it.code === "NOT_FOUND")) {
      failure = undefined;
    } else {
      request = history?.item;
    }
  }
  let product: Product | undefined;
  if (failure === undefined && request !== undefined) {
    onResult?.(authenticity);
    product = await readProduct(source, { ...request, asParty }, authenticity.recalls).catch(record);
  }
  // N-378: the records of a later version can look forged to this client.
  if (failure === undefined || failure.code === "UNPROVEN") await proveKnownVersion(source).catch(record);
  if (failure === undefined) return { authenticity, product, failure };
  const id = subjectToText(subject);
  return { authenticity: withUnprovenRecord(authenticity, id, failure), product: undefined, failure };
}

/** N-162: a seal's entry from before the challenge would hide the clone that the challenge revealed. */
async function readSince<K, V>(
  source: PassportSource,
  space: Keyspace<K, V>,
  key: K,
  { minHeight = 0 }: ReadOptions = {},
) {
  const proven = await source.read(space, key);
  if (proven.height >= minHeight) return proven;
  throw new ClientError("STALE", space.name, `got height ${proven.height}, expected at least ${minHeight}`);
}

/** Verifies the digital thread. The returned subject keeps a successful challenge only if the ledger confirms it. */
async function readHistory(source: PassportSource, subject: AuthenticitySubject, asParty: boolean) {
  const id = await unitOf(source, subject);
  // The authenticity check reads one entry at a time, and will find these two in the cache.
  const [proven] = id ? await Promise.all([source.read(publicUnits, id), source.read(sealSlots, id)]) : [];
  if (id === undefined || proven?.value === undefined) {
    return { subject: withoutPresence(subject), item: undefined };
  }
  const { value: unit, time } = proven;
  // N-820: the proven entry decides whether there must be a digital thread, whatever the node answers.
  const thread =
    unit.passport === "open" || asParty ? await unlessRestricted(unit, source.thread(id)) : undefined;
  const item = { id, unit: thread?.unit ?? unit, thread };
  if (!("seal" in subject) || subject.challenge?.kind !== "executed") return { subject, item };
  const { height } = subject.challenge;
  // The kind and height of an event are proven even if its fields are private.
  const event =
    thread?.items.find((it) => it.height === height && CHALLENGE_EVENTS.includes(it.kind)) ??
    unit.lastChallenge;
  if (event === undefined || event.height < height) {
    const detail = "the unit's records do not have the challenge";
    return { subject: { seal: subject.seal, challenge: { kind: "failed", detail } } as const, item };
  }
  const isRecent = event.time >= time || durationBetween(event.time, time) <= PRESENCE_AGE_MAX;
  return { subject: isRecent && event.height === height ? subject : withoutPresence(subject), item };
}

async function unitOf(source: PassportSource, subject: AuthenticitySubject): Promise<Id<"unit"> | undefined> {
  return "unit" in subject ? subject.unit : (await source.read(publicSeals, subject.seal)).value?.unit;
}

/** Keeps a failed challenge, which always counts against the item. */
function withoutPresence(subject: AuthenticitySubject): AuthenticitySubject {
  return "seal" in subject && subject.challenge?.kind === "executed" ? { seal: subject.seal } : subject;
}
